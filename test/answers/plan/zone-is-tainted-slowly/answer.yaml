arguments: scenario.yaml --survive anyZone
calculation: >
  Either zone alone must hold 4 pods of 4 CPUs, which takes 2 nodes. At 0.001 nodes per second, the second lost node
  is tainted after 1,000 s, and its pods are evicted 300 s later. The simulation must go on beyond the file's 10m to
  see them replaced.
exitCode: 0
label: PASS
figures:
  plan.search.counts.a/apps: 2
  plan.search.counts.b/apps: 2
  proofs[expected=true].met: true
