arguments: scenario.yaml --policy default --policy BestFit --primary rto:deployment/default/web
calculation: >
  BestFit puts all pods on one node, which is in the lost zone in a third of the runs. That outage lasts 50 s + 300 s
  and a start, against 180 s. The default policy spreads the pods, so requests fail only until NotReady.
exitCode: 1
label: FAIL
figures:
  answer.choice.chosen: [default]
  objectives[policy=BestFit].worst.value: { from: 340, to: 375 }
  objectives[policy=default].worst.value: { from: 40, to: 56 }
