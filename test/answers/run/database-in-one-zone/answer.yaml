arguments: scenario.yaml --each-failure
calculation: >
  The only instance of the database is in centre a, and every request needs it. Without a, web is down until the
  repair, and no copy is left. Without b, the load balancer needs two checks of 15 s and a TTL of 60 s, which is
  within the objective.
exitCode: 1
label: FAIL
figures:
  answer.recovery.failures[failure=centre a lost].course: untilRepair
  answer.recovery.failures[failure=centre a lost].result: missed
  answer.recovery.failures[failure=centre b lost].rto.value: { from: 30, to: 120 }
  answer.recovery.failures[failure=centre b lost].result: met
