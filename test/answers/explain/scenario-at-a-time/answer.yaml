arguments: --snapshot scenario.yaml --at 30s
calculation: >
  Three nodes of 4 CPUs hold 12 of the 15 pods. The other 3 are identical, and wait until a pod leaves.
exitCode: 0
figures:
  explanations.length: 1
  explanations[0].pods.length: 3
  explanations[0].verdict.kind: untilPodLeaves
