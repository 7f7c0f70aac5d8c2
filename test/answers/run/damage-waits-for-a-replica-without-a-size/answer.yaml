arguments: scenario.yaml
calculation: >
  People decide for 2m, and the restore takes 5m. Without a size, the synchronous replica is assumed to copy the data in 5m too,
  so the RTO is 12m. If that copy took twice as long, it would be 17m, which misses the objective of 15m.
exitCode: 0
label: WARN
figures:
  answer.recovery.failures[0].rto.value: { from: 720, to: 750 }
