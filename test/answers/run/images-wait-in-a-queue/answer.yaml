arguments: scenario.yaml
calculation: >
  The node is NotReady after 40 to 55 s, and its four pods are evicted 300 s later. The other node pulls their images one
  at a time, in 100 s each. The pod of shop is the last in this run, so it waits 400 s, and then starts within 30 s.
label: FAIL
exitCode: 1
figures:
  answer.recovery.failures[0].rto.value: { from: 740, to: 785 }
  answer.causes[1].kind: imagePullQueue
