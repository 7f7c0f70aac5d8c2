arguments: scenario.yaml --survive anySite --no-challenge
calculation: >
  Each site needs two nodes for the four pods of 2 CPUs. The loss of the site remote is also that of far, but no centre of the
  city is lost alone. The plan has not tried that, and must say so.
exitCode: 0
label: WARN
figures:
  doubts[0].failures[0].centre: a
  doubts[0].failures[1].centre: b
