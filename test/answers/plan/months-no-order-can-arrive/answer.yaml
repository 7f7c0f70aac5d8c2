arguments: scenario.yaml --survive anyZone --forecast forecast.csv --start 2027-01 --no-simulate
calculation: >
  The only month needs 5 nodes in each zone, and an order takes two months. No month is left that the plan could
  promise or test.
exitCode: 0
label: WARN
figures:
  byMonth.months[month=1].missing.a/apps: 1
  byMonth.orders: []
absent:
  - written[name=planned.yaml]
