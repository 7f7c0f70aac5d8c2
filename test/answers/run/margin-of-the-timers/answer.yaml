arguments: scenario.yaml --margins
calculation: >
  The node is NotReady 40 s to 55 s after the failure, depending on its last heartbeat. The only pod tolerates that
  for 300 s, and its replacement starts within 15 s: 340 s to 370 s. That leaves 50 s to 80 s of the 420 s. The grace
  period of 50 s can grow by as much, and so can the start of the pod.
exitCode: 0
label: PASS
figures:
  answer.recovery.failures[0].rto.value: { from: 340, to: 370 }
  answer.margins.objectives[0].margins[value=50].holdsAt: { from: 100, to: 130 }
