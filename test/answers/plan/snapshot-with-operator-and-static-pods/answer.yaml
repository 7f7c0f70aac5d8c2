arguments: cluster.yaml --no-simulate
calculation: >
  Every node reserves 500m of its 2 CPUs for the static pod, so it holds one of the operator's four pods of 900m. That
  takes 4 nodes. It would be 2 without the reservation, and 8 if the operator's pods counted twice.
exitCode: 0
label: WARN
figures:
  plan.search.counts.east/pool: 4
