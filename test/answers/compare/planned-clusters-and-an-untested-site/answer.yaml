arguments: scenario.yaml --policy default --policy BestFit --survive anySite
calculation: >
  The label comes from the file's own nodes and failures, which never lose the city. The screen says that once, and does not
  offer --each-failure, which is refused with --survive.
exitCode: 0
label: WARN
figures:
  answer.judgement.reasons[0].failures[0].site: city
