arguments: scenario.yaml --survive anyZone
calculation: >
  Two pods of 1 CPU fit on any node, and a plan leaves no zone empty. With one node in each zone, spreading over nodes
  also spreads over zones, so no placement is at risk.
exitCode: 0
label: PASS
figures:
  plan.search.counts.a/apps: 1
  plan.search.counts.b/apps: 1
  plan.search.counts.c/apps: 1
  placements.risks: []
