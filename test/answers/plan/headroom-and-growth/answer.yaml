arguments: scenario.yaml --survive anyZone --no-simulate --growth 10% --fit default/web --replica default/web --without-rules default/web --sizes
calculation: >
  26 CPUs need 4 nodes in any two zones, so 2 in each. There is capacity for 48 - 26 = 22 more pods, and for 32 - 26 =
  6 after a loss. At 10 % a month, 26 grows to 28.6, 31.5 and 34.6, so 32 CPUs last for two months.
exitCode: 0
label: WARN
figures:
  plan.search.counts.a/apps: 2
  plan.search.counts.b/apps: 2
  plan.search.counts.c/apps: 2
  growth.months: 2
  replicas[0].free: 6
  headroom[0].more[0].more: 22
  simulated: false
