arguments: scenario.yaml
calculation: >
  Every request passes the only pod of the controller. Its node is NotReady after 40 s to 55 s, the pod tolerates that for 300 s,
  and its replacement starts within 15 s.
exitCode: 1
label: FAIL
figures:
  answer.recovery.failures[0].rto.value: { from: 340, to: 370 }
  answer.causes[0].roots: { contains: oneReplica }
