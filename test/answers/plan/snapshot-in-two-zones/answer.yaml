arguments: cluster.yaml --survive anyCentre --no-simulate
calculation: >
  The similar nodes of each zone are one pool. Either zone alone must hold 6 pods of 1 CPU, which takes 2 nodes of 4.
  The text says zone, as the snapshot does, and the JSON keeps its released term.
exitCode: 0
label: WARN
figures:
  plan.search.counts.east/pool: 2
  plan.search.counts.west/pool: 2
  plan.now.lost: centre east
