arguments: scenario.yaml --survive anyZone --forecast forecast.csv --start 2027-01 --no-simulate --lead-time 1mo
calculation: >
  80 CPUs need 5 nodes in each zone. The fifth is rented in January, and owned from February. March needs 8, and
  renting 3 for one month costs less than owning them for three. That is 12 rented node-months of 438, or 5,256.
exitCode: 0
label: WARN
figures:
  byMonth.months[month=1].counts.a/other: 1
  byMonth.months[month=2].counts.a/other: 0
  byMonth.months[month=3].counts.a/other: 3
  byMonth.months[month=5].counts.a/other: 0
  byMonth.months[month=5].counts.a/apps: 5
