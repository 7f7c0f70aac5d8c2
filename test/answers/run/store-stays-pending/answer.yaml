arguments: scenario.yaml
calculation: >
  No node has the label that queue selects, so its pod stays Pending. That is the only reason for the WARN, because a store
  without a running pod accepts no write whose loss could be tested.
exitCode: 0
label: WARN
figures:
  answer.judgement.reasons[*].kind: badState
