arguments: scenario.yaml --margins
calculation: >
  The last clean backup is 10d + 24h old at the notice (950,400 s), and is kept for 14d. The restore starts after 10m and takes
  30m. The RPO of 12d allows a notice after 12d - 24h = 11d (950,400 s). The RTO only needs the backup to exist, which allows
  14d - 24h - 10m (1,122,600 s), and needs a retention of 11d 10m (951,000 s). A margin may be 5 % of its distance too small.
exitCode: 0
label: PASS
figures:
  answer.recovery.failures[0].rpo.value: 950400
  answer.recovery.failures[0].rto.value: { from: 2400, to: 2430 }
  answer.margins.objectives[0].margins[input=notice].holdsAt: { from: 946000, to: 950400 }
  answer.margins.objectives[1].margins[input=notice].holdsAt: { from: 1109600, to: 1122600 }
  answer.margins.objectives[*].margins[input=retention].holdsAt: { from: 951000, to: 964000 }
