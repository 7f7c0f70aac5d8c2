arguments: scenario.yaml
calculation: >
  The primary and its synchronous standby are both in the city. In synchronous mode, Patroni does not promote the
  asynchronous replica in far, so web stays down. A manual promotion would lose its lag of 5 s, or 250 writes.
exitCode: 1
label: FAIL
figures:
  answer.recovery.failures[0].course: untilRepair
  answer.recovery.failures[0].lostWrites.value: 250
