arguments: scenario.yaml --try-fixes
calculation: >
  The backup is protected, so 20m of writes are lost, and db is back after 10m + 50m + 40m (6,000 s). The restore alone exceeds
  the RTO of 1h, so no decision is short enough. The ransomware would destroy a delayed replica, so no fix is left.
exitCode: 1
label: FAIL
figures:
  answer.recovery.failures[0].rpo.value: 1200
  answer.recovery.failures[0].rto.value: { from: 6000, to: 6030 }
  answer.improvements.obstacles[0]: { contains: 1h 30m }
absent:
  - answer.improvements.solution
