arguments: scenario.yaml
calculation: >
  One of the 15 pairs of nodes is in zone a, so a new cluster can have both pods there. They are then replaced after 40 s
  to 55 s for NotReady, 300 s of toleration and a start. The objective is 180 s in the worst run.
exitCode: 1
label: FAIL
figures:
  answer.verdict.challenged: true
  answer.recovery.failures[0].rto.value: { from: 340, to: 375 }
  answer.placements.risks[*].history: new
