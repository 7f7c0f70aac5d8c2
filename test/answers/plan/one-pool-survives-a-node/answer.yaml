arguments: scenario.yaml
calculation: >
  5 pods of 4 CPUs need 3 nodes of 8, and one more node is lost. The pods on the other nodes serve again after about
  50 s.
exitCode: 0
label: PASS
figures:
  count: 4
  tooFew.count: 3
