arguments: scenario.yaml --survive anyZone --forecast forecast.csv --start 2027-01 --no-simulate
calculation: >
  One node in each zone is past its end of life. The other 9 hold 48 CPUs, which is enough for two months. March needs
  12 nodes, so it replaces the 3. April needs 18, and its 6 are for growth.
exitCode: 0
label: WARN
figures:
  byMonth.lasts: 2
  byMonth.orders[isReplacement=true].month: 3
  byMonth.orders[month=3].isReplacement: true
  byMonth.orders[month=4].nodes: 2
