arguments: scenario.yaml
calculation: >
  Each zone has one of the three pods. A third of the requests fail until the node is NotReady and its pod leaves the
  endpoints, after 40 s to 56 s. The objective is 120 s.
exitCode: 0
label: PASS
figures:
  answer.recovery.failures[0].rto.value: { from: 40, to: 56 }
  answer.recovery.failures[0].failing: { from: 0.33, to: 0.34 }
