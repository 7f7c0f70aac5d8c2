arguments: scenario.yaml --try-fixes
calculation: >
  While the node of b is drained, all pods move to a, and they stay there. Only a required spread prevents that. With
  it, the first of web's two evicted pods stays Pending, because a would have 3 and b 1. The budget then allows no second
  eviction, so the drain never ends, and web keeps its risk. api has no budget, and gets the spread.
exitCode: 0
label: WARN
figures:
  answer.improvements.rejected[*].blocks.kind: drain
  answer.improvements.rejected[*].blocks.of: deployment/default/web
  answer.improvements.solution.label: WARN
  answer.improvements.solution.changes[*].edits[*].object: Deployment api
  written[name=improvements.csv].text: { contains: ",blocks,,,deployment/default/web,,,drain," }
