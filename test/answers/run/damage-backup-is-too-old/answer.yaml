arguments: scenario.yaml --try-fixes
calculation: >
  The damage began 20m before the notice, and just before the next daily backup, so the clean one is 24h 20m old (87,600 s).
  The restore starts after 1m + 9m and up to 10 s until the next check, and takes 30m, so the RTO of 40m is met. The RPO of 3h
  leaves 2h 40m for the interval, of which a fix uses at most 80 %, or 2h 08m. A backup every 2h loses 2h 20m.
exitCode: 1
label: FAIL
figures:
  answer.recovery.failures[0].rpo.value: 87600
  answer.recovery.failures[0].rto.value: { from: 2400, to: 2430 }
  answer.improvements.solution.label: PASS
  answer.improvements.solution.changes.length: 1
  answer.improvements.solution.reached[1].value: 2h 20m
