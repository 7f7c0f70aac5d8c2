arguments: scenario.yaml --no-challenge
calculation: >
  Four pods of 2 CPUs need two nodes. Without --survive no site is lost, so nothing shows that they meet the objective.
exitCode: 0
label: WARN
figures:
  doubts[0].failures[0]: anySite
