arguments: study.yaml
calculation: >
  The outage is 40 s to 55 s until NotReady, the toleration, and up to 15 s for a start. That is 340 s to 370 s with
  300 s, and 70 s to 100 s with 30 s. Only the second meets 180 s.
exitCode: 1
label: FAIL
figures:
  answer.choice.chosen: [defaultUnreachableTolerationSeconds=30]
  objectives[met=false].value: { from: 340, to: 370 }
  objectives[met=true].value: { from: 70, to: 100 }
