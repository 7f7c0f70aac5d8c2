arguments: scenario.yaml
calculation: >
  The restore starts 20m + 10m after the damage, so the replica with a delay of 1h is still clean. It is as new as the archived
  log, and loses 20m of writes too, but takes 5m instead of 1h 30m. The RTO is 10m + 5m.
exitCode: 0
label: PASS
figures:
  answer.recovery.failures[0].rpo.value: 1200
  answer.recovery.failures[0].rto.value: { from: 900, to: 930 }
