arguments: scenario.yaml --survive anyZone --forecast forecast.csv --start 2027-01 --no-simulate
calculation: >
  A node autoscaler makes the nodes rented. 16 CPUs need 1 node in each zone, but its minimum is 3. 96 CPUs need 6,
  which is above its maximum of 5.
exitCode: 0
label: WARN
figures:
  byMonth.months[month=1].counts.a/apps: 3
  byMonth.months[month=2].counts.a/apps: 6
  byMonth.procurement.a/apps.ownership: rented
