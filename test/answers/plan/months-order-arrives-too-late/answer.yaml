arguments: scenario.yaml --survive anyZone --forecast forecast.csv --start 2027-01 --no-simulate
calculation: >
  The three months need 15, 18 and 15 nodes. With a lead time of two months, the first two keep today's 12, and so
  lack 1 and 2 in each zone. Only the 3 nodes for March are ordered.
exitCode: 0
label: WARN
figures:
  byMonth.months[month=2].counts.a/apps: 4
  byMonth.months[month=1].missing.a/apps: 1
  byMonth.months[month=2].missing.a/apps: 2
  byMonth.orders.length: 3
  byMonth.orders[*].nodes: 1
  byMonth.orders[*].month: 3
  byMonth.peak: 3
