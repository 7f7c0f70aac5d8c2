arguments: scenario.yaml
calculation: >
  The node is NotReady 40 s to 55 s after the failure, depending on its last heartbeat. The only pod tolerates that
  for 300 s, and its replacement starts within 15 s: 340 s to 370 s. The objective is 180 s.
exitCode: 1
label: FAIL
figures:
  answer.recovery.failures[0].rto.value: { from: 340, to: 370 }
  answer.causes[0].kind: allReplicasLost
  answer.causes[0].roots: { contains: oneReplica }
