arguments: scenario.yaml
calculation: >
  The node is NotReady after 40 s, and the pod is evicted 300 s later. The runbook deletes it after 480 s more. Only
  then do the 360 s begin after which the volume is detached by force. With a start, that is about 1,190 s.
exitCode: 0
figures:
  answer.recovery.failures[0].rto.value: { from: 1170, to: 1215 }
  answer.recovery.failures[0].manualAction: "yes"
