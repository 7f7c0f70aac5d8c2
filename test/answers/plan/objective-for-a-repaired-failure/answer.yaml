arguments: scenario.yaml --no-challenge
calculation: >
  Four pods of 2 CPUs need two nodes. A plan has no failure that is repaired, so it has not tested the objective for blackout.
exitCode: 0
label: WARN
figures:
  plan.search.cost: 2
