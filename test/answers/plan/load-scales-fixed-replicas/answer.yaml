arguments: ../../common/twelve-nodes.yaml --survive anyZone --load 160% --scale-fixed --no-simulate
calculation: >
  160 % of 12 pods are 20, after rounding up. Any two zones need 10 nodes, so each has 5.
exitCode: 0
label: WARN
figures:
  plan.search.counts.a/apps: 5
  plan.search.counts.b/apps: 5
  plan.search.counts.c/apps: 5
