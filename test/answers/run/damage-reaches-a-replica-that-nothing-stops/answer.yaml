arguments: scenario.yaml
calculation: >
  At the notice, the delayed replica is clean, and lacks 20m of writes. No runbook stops it, so it applies the damage
  1h - 20m = 40m later, after the end of the run. The RPO holds only if a restore starts before that, so it is no PASS.
exitCode: 0
label: WARN
figures:
  answer.recovery.failures[0].rpo.value: 1200
