arguments: scenario.yaml --survive anyCentre --no-challenge
calculation: >
  Four pods of 2 CPUs need two nodes, so one node in each centre survives the loss of any centre. The loss of far is also
  that of the site remote, but the loss of the city would leave two pods Pending. The plan has not tried it, and must say so.
exitCode: 0
label: WARN
figures:
  doubts[0].failures[0].site: city
