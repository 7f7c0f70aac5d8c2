arguments: scenario.yaml
calculation: >
  A node with one of the three pods fails three times, 20m apart. Each time, a third of the requests fail for 40 s to
  56 s, until NotReady. The RTO is that of one outage, and not their sum of about 150 s.
exitCode: 0
label: PASS
figures:
  answer.recovery.failures[0].rto.value: { from: 40, to: 56 }
