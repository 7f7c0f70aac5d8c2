arguments: scenario.yaml --survive anyZone --usage cpu.csv --percentile 95 --no-simulate
calculation: >
  The 95th percentile of a pod is 0.3 CPUs, so 48 pods use 14.4. That is 2 nodes in any two zones, or 3 in all. Their
  requests of 48 CPUs would take 9.
exitCode: 0
label: WARN
figures:
  plan.search.counts.a/apps: 1
  plan.search.counts.b/apps: 1
  plan.search.counts.c/apps: 1
  byRequests.nodes: 9
