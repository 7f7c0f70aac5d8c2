arguments: scenario.yaml
calculation: >
  Four of the six pods are left, and serve at most 400 of 480 requests a second. The spread constraint still counts
  the lost zone, so the two replacements stay Pending. At least a sixth of the requests fail until the repair.
exitCode: 1
label: FAIL
figures:
  answer.recovery.failures[0].course: untilRepair
  answer.recovery.failures[0].capacity.pendingPods: 2
  answer.recovery.failures[0].failing: { from: 0.16, to: 0.34 }
