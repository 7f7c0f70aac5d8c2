arguments: ../../common/twelve-nodes.yaml --survive anyZone --growth 20% --months 6 --max 5 --no-simulate
calculation: >
  At 20 % a month, the 12 pods become 14, 17 and 21. Any two zones then need 7, 9 and 11 nodes, but can have only 10.
  The plan ends with month 2, in which two zones have 5 nodes.
exitCode: 1
label: FAIL
figures:
  isFeasible: false
  byMonth.months.length: 3
  byMonth.months[month=2].pods: 17
  byMonth.atMaximum.length: 2
  byMonth.atMaximum[*].month: 2
