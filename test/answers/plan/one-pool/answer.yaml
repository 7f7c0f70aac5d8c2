arguments: scenario.yaml
calculation: >
  20 pods of 1 CPU need 20 / 8 = 2.5 nodes, so 3. Two nodes leave 4 pods Pending.
exitCode: 0
label: PASS
figures:
  count: 3
  tooFew.binding.pods: 4
