arguments: scenario.yaml --try-fixes
calculation: >
  The two pods are spread over nodes only, and one of the 6 pairs of nodes is in a. Its loss then takes about 6m, and
  otherwise at most 55 s. The mean is below 180 s, so that placement is a risk, and not a miss. A spread over the
  centres removes it without a further pod.
exitCode: 0
label: WARN
figures:
  answer.placements.risks[0].count: 2
  answer.improvements.solution.label: PASS
  answer.improvements.solution.changes.length: 1
  answer.improvements.helpful[0].cost.pods: 0
  written[name=fixes.patch].text: { contains: topology.kubernetes.io/zone }
