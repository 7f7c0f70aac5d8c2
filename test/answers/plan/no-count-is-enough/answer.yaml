arguments: scenario.yaml
calculation: >
  The pod selects a label that the pool does not have, so more nodes do not help.
exitCode: 1
label: FAIL
figures:
  isFeasible: false
  evaluations[*].binding.kind: nodeSelector
  evaluations[*].binding.moreNodesHelp: false
