arguments: scenario.yaml --each-failure
calculation: >
  The two pods must be on different nodes. One of the other five nodes is in the first pod's zone, so about one
  placement in five has both pods in one zone. Its loss takes 40 s to 55 s until NotReady, 300 s of toleration, and up
  to 20 s for the taint and a start. The objective is 180 s.
exitCode: 1
label: FAIL
figures:
  answer.recovery.failures[failure=zone a lost].rto.value: { from: 340, to: 375 }
  answer.placements.risks[0].count: 2
  answer.placements.risks[0].witness.file: { contains: web-in-a.yaml }
