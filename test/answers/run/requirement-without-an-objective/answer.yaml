arguments: scenario.yaml
calculation: >
  The requirement is that all pods fit after the loss of a zone. Four nodes hold 32 of the 40 pods, so 8 stay Pending.
exitCode: 1
label: FAIL
figures:
  answer.recovery.failures[0].capacity.pendingPods: 8
  answer.recovery.failures[0].carriedLoad.fraction: 0.8
