arguments: ../../common/warm-standby.yaml --survive anyCentre --no-simulate
calculation: >
  A pod cannot move to another cluster. Each of a and b must therefore hold the 8 pods of main alone, which takes 2
  nodes. The standby needs 2 nodes for its 8 pods after the scale-up.
exitCode: 0
label: WARN
figures:
  plan.search.counts.a/app: 2
  plan.search.counts.b/app: 2
  plan.search.counts.far/app: 2
