arguments: scenario.yaml --policy default --policy loose.yaml
calculation: >
  Without the filter of NodeResourcesFit, a scheduler may bind pods to nodes that have no free capacity. Its figures
  cannot be compared with those of the default policy.
exitCode: 0
label: WARN
figures:
  answer.judgement.reasons[*].kind: doubtfulChoice
