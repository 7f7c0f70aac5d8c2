arguments: scenario.yaml --fail-on-risk
calculation: >
  Without the call, web recovers when the node is NotReady, after 40 s to 55 s. With it, the only pod of rates tolerates that for
  300 s more, and its replacement starts within 15 s. The call is a guess, so it fails nothing, and is no risk of a placement.
exitCode: 0
label: WARN
figures:
  answer.recovery.failures[0].rto.value: { from: 40, to: 57 }
  answer.placements.doubts[0].name: unlistedCall
  answer.placements.doubts[0].measured.value: { from: 340, to: 370 }
