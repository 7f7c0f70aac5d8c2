arguments: scenario.yaml --try-fixes
calculation: >
  The log is replayed until just before the damage, so 20m of writes are lost. The restore starts after 10m, and takes 50m and
  40m for the log, which gives an RTO of 1h 40m (6,000 s). A delayed replica must lag by more than 20m + 10m, so people add one
  with a delay of 1h. It replays that hour in 40m / 24, or 2m when rounded up, and is promoted in 4m, so db is back after 16m.
exitCode: 1
label: FAIL
figures:
  answer.recovery.failures[0].rpo.value: 1200
  answer.recovery.failures[0].rto.value: { from: 6000, to: 6030 }
  answer.improvements.solution.label: PASS
  answer.improvements.solution.changes[*].isWorkByHand: true
  answer.improvements.solution.changes[0].without.gain.after.value: { from: 960, to: 990 }
