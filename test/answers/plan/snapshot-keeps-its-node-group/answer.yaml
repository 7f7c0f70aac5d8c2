arguments: cluster.yaml --survive anyNode --no-simulate
calculation: >
  The six nodes differ slightly in memory, but are one node group. Each has 3.92 CPUs and holds three pods of 1 CPU.
  Twelve pods need 4 nodes, and one more is lost.
exitCode: 0
label: WARN
figures:
  plan.search.counts.zone-a/apps: 5
  pools.length: 1
