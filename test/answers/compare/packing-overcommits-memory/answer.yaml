arguments: scenario.yaml
calculation: >
  Each of 6 pods requests 100Mi and uses 2Gi. The default policy puts 2 on each node of 8Gi. BestFit puts all on one
  node, where they need 12Gi, so the nodes that it saves must not count.
exitCode: 0
figures:
  answer.choice.chosen: [default]
