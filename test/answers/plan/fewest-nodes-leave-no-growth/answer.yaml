arguments: ../../common/twelve-nodes.yaml --survive anyZone --growth 10% --no-simulate
calculation: >
  The 12 pods need 3 nodes in each zone, which the 13 pods of month 1 outgrow. Today's 4 in each zone hold 16 pods,
  which is 12 x 1.1 ^ 3.
exitCode: 0
label: WARN
figures:
  plan.search.counts.a/apps: 3
  growth.months: 3
  growth.planned.months: 0
