arguments: scenario.yaml --policy default --policy BestFit --survive anySite
calculation: >
  The label comes from the file's own nodes. It lists only the loss of the remote site, so that of the city is added. One
  node with 4 CPUs is then left for four pods of 2 CPUs, and two of them stay Pending.
exitCode: 1
label: FAIL
figures:
  answer.judgement.reasons[0].failure: site city lost
