arguments: scenario.yaml --survive anyZone
calculation: >
  32 CPUs need 4 nodes in any two zones. The three pairs of zones count each node twice, so at least 3 x 4 / 2 = 6
  nodes are needed. No CPU is left after a loss.
exitCode: 0
label: PASS
figures:
  plan.search.counts.a/apps: 2
  plan.search.counts.b/apps: 2
  plan.search.counts.c/apps: 2
  withoutLosses.nodes: 4
  proofs[expected=true].met: true
