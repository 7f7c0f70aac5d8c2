arguments: --snapshot cluster
calculation: >
  The folder and its sub-folder have one node and two identical pods, which share one explanation. Only their
  scheduling gate keeps them from the node.
exitCode: 0
figures:
  explanations.length: 1
  explanations[0].pods: [default/same-1, default/same-2]
  explanations[0].suggestions[0].nodes: [n1]
