arguments: scenario.yaml --no-challenge
calculation: >
  The users are cut off from the primary for 5 s. That is too short for a failover, so only the repair ends the outage.
exitCode: 0
figures:
  answer.verdict.text: { contains: repaired }
  answer.recovery.failures[*].rto.end: repair
  answer.recovery.failures[*].rto.value: { from: 5, to: 8 }
