arguments: scenario.yaml
calculation: >
  The volume can only be mounted in the lost zone. The replacement stays Pending, so db is down until the repair.
  There is no objective to miss.
exitCode: 0
label: WARN
figures:
  answer.recovery.failures[0].course: untilRepair
  answer.recovery.failures[0].capacity.pendingPods: 1
  answer.judgement.reasons[kind=badState].kind: badState
