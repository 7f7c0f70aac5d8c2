arguments: scenario.yaml --no-challenge
calculation: >
  Four pods of 2 CPUs need two nodes. Without --survive nothing fails, so no RTO is measured, and the plan must say so.
exitCode: 0
label: WARN
figures:
  plan.search.cost: 2
