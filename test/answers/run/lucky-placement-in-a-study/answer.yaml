arguments: study.yaml
calculation: >
  Both variants meet the objective in their own run. But a new cluster can have both pods in zone a, and its loss then costs
  40 s to 55 s until NotReady, the toleration and a start. Only a toleration of 30 s keeps that within 180 s.
exitCode: 1
label: FAIL
figures:
  answer.verdict.challenged: true
  answer.choice.chosen: [defaultUnreachableTolerationSeconds=30]
  objectives[met=false].value: { from: 340, to: 375 }
  objectives[met=true].value: { from: 70, to: 105 }
