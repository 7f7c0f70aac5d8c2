arguments: study.yaml --each-failure
calculation: >
  Users enter through a and b. If one is lost, they move after entryFailover, and its pod leaves the endpoints after
  about 50 s. The longer time decides: 50 s with the first variant and 240 s with the second, against 180 s.
exitCode: 1
label: FAIL
figures:
  answer.choice.chosen: [entryFailover=30s]
  objectives[met=false].value: { from: 239, to: 245 }
  objectives[met=false].variant: entryFailover=4m
