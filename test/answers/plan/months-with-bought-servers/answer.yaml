arguments: scenario.yaml --survive anyZone --growth 10% --months 6 --start 2027-01 --range 25% --no-simulate
calculation: >
  At 10 % a month, 24 CPUs are 31.9 in March, 35.1 in April and 42.5 in June. Any two zones then need 4, 5 and 6
  nodes, which takes 6, 8 and 9 in all. With a lead time of two months, two servers are ordered in February, and one
  in April.
exitCode: 0
label: WARN
figures:
  byMonth.lasts: 3
  byMonth.orders.length: 3
  byMonth.orders[month=4].orderBy: 2
  byMonth.orders[month=6].orderBy: 4
