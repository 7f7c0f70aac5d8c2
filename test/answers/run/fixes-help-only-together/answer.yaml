arguments: scenario.yaml --try-fixes
calculation: >
  Users keep entering at c for 80 s, and its pod stays in the endpoints until NotReady, after 70 s to 85 s. The objective
  is 65 s, so shortening either timer leaves the other. With a failover of 60 s and NotReady within 55 s, the RTO is 60 s.
exitCode: 1
label: FAIL
figures:
  answer.recovery.failures[0].rto.value: { from: 80, to: 86 }
  answer.improvements.solution.label: PASS
  answer.improvements.solution.changes.length: 2
  answer.improvements.solution.changes[0].edits[0].path: [spec, network, entryFailover]
  answer.improvements.solution.changes[1].edits[0].path: [spec, controlPlane, controllerManager, nodeMonitorGracePeriod]
  answer.improvements.helpful.length: 1
  answer.improvements.helpful[0].better[measure=rto].after.value: { from: 59, to: 61 }
  answer.improvements.unhelpful.length: 2
  answer.improvements.unhelpful[*].changes.length: 1
  answer.improvements.unfixed: []
