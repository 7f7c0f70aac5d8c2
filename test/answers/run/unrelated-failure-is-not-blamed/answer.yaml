arguments: scenario.yaml
calculation: >
  The node is NotReady 40 s to 55 s after the failure, depending on its last heartbeat. The only pod tolerates that
  for 300 s, and its replacement starts within 15 s: 340 s to 370 s. The spare node fails 28 s earlier, but has no
  pod, so those seconds are not part of the outage.
exitCode: 0
label: PASS
figures:
  answer.recovery.failures[0].rto.value: { from: 340, to: 370 }
