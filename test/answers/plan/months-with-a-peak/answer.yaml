arguments: scenario.yaml --survive anyZone --forecast forecast.csv
calculation: >
  16 pods of 2 CPUs need 4 nodes in any two zones, so 6 in all. March has twice the load, and needs 12. The nodes are
  rented, so April is back at 6. That is 5 x 6 + 12 = 42 node-months of 730 hours, or 30,660.
exitCode: 0
figures:
  byMonth.months[month=2].cost: 12
  byMonth.months[month=3].cost: 6
  byMonth.bound: 42
