arguments: scenario.yaml --survive anyZone --forecast forecast.csv
calculation: >
  4 pods of 4 CPUs need 2 nodes in any two zones, so 3 in all. March has twice the load, and needs 6. The nodes are
  rented, so April is back at 3. That is 5 x 3 + 6 = 21 node-months of 730 hours, or 15,330.
exitCode: 0
label: PASS
figures:
  byMonth.months[month=2].cost: 6
  byMonth.months[month=3].cost: 3
  byMonth.bound: 21
