arguments: scenario.yaml
calculation: >
  The damage began 20m before the notice, and just before the next backup, so the clean one is 2h 20m old (8,400 s). The restore
  starts after 1m + 9m and up to 10 s until the next check, and takes 30m, which gives an RTO of 40m.
exitCode: 0
label: PASS
figures:
  answer.recovery.failures[0].rpo.value: 8400
  answer.recovery.failures[0].rto.value: { from: 2400, to: 2430 }
