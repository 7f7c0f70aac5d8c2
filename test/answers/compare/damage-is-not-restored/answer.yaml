arguments: protected.yaml unprotected.yaml
calculation: >
  The ransomware destroys the backup that is not protected, so that db never serves again, whatever is repaired. With the
  protected one, it is back after 10m + 30m.
exitCode: 0
label: PASS
figures:
  answer.choice.chosen: [protected]
