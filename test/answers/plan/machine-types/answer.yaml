arguments: scenario.yaml --survive anyZone --types m6i.xlarge m6i.2xlarge --prices prices.csv --no-simulate
calculation: >
  Any two zones must hold 12 pods of 1 CPU. An m6i.2xlarge holds 7, so one in each zone is enough, for 3 x 0.4 = 1.2
  an hour. An m6i.xlarge holds 3, so each zone would need two, for 1.5.
exitCode: 0
label: WARN
figures:
  plan.search.counts.a/apps-m6i-2xlarge: 1
  plan.search.counts.b/apps-m6i-2xlarge: 1
  plan.search.counts.c/apps-m6i-2xlarge: 1
  plan.search.cost: { from: 1.19, to: 1.21 }
