arguments: scenario.yaml --survive anyZone --growth 1% --months 12 --start 2027-01 --no-simulate
calculation: >
  26 CPUs grow to 29.3 in a year, so 6 nodes are needed throughout. Committing to all of them saves 40 % of 6 x 12
  node-months, which is 28.8 x 730 = 21,024.
exitCode: 0
label: WARN
figures:
  byMonth.commitments[0].nodes: 6
  byMonth.commitments[0].saving: { from: 28.79, to: 28.81 }
