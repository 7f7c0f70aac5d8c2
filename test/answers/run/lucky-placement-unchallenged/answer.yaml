arguments: scenario.yaml --no-challenge
calculation: >
  In the scenario's own run, zone a has at most one of the two pods, which leaves the endpoints within 56 s. That meets the
  objective, but is no PASS, because other placements miss it.
exitCode: 0
label: MET
figures:
  answer.verdict.status: pass
  answer.verdict.challenged: false
  answer.recovery.failures[0].rto.value: { from: 0, to: 56 }
