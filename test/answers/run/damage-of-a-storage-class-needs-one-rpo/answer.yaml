arguments: scenario.yaml
calculation: >
  The mirrored volumes lose 20m + 30m of writes, and are back after 5m + 5m. Only db uses the class, so its RPO objective
  bounds that loss, and the class needs none of its own.
exitCode: 0
label: PASS
figures:
  answer.recovery.failures[0].rpo.value: 3000
