arguments: scenario.yaml --no-challenge
calculation: >
  The node of db-0 is lost for 10m. The Service db has another pod, and recovers when the node is NotReady, after 40 s to 55 s.
  The Service first selects only db-0, and is down until the node has booted after the repair. The same workload thus meets one objective, and misses
  the other.
exitCode: 1
label: FAIL
figures:
  answer.recovery.failures[0].rows[of=service/default/db].result: met
  answer.recovery.failures[0].rows[of=service/default/first].result: missed
  objectives[of=service/default/db].value: { from: 40, to: 56 }
  objectives[of=service/default/first].worst.value: { from: 600, to: 800 }
