arguments: scenario.yaml --survive anyZone --growth 1% --months 1 --prices prices.csv --no-simulate
calculation: >
  The price file has no row for the pool, so the plan counts nodes and gives no cost. The 12 pods stay 12, and today's
  nodes hold them.
exitCode: 0
label: WARN
figures:
  byMonth.lasts: 1
  byMonth.orders: []
