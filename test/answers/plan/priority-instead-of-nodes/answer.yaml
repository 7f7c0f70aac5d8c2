arguments: scenario.yaml --no-simulate
calculation: >
  The pod of 7 CPUs finds no node if each has 2 pods of web, which 18 pods achieve on 9 nodes. The plan therefore has 10.
  With a higher priority, it preempts them, and the 25 CPUs fit on 4 nodes of 8.
exitCode: 0
label: WARN
figures:
  withChanges.planned.nodes: 10
  withChanges.alternative.nodes: 4
  withChanges.changes[*].of: deployment/default/index
