arguments: scenario.yaml
calculation: >
  With imagePullPolicy: Always, the containers that crash at 5m cannot restart until the registry returns at 19m. That
  is 840 s, plus at most the longest back-off of 300 s and a start.
exitCode: 0
figures:
  answer.recovery.failures[0].rto.value: { from: 840, to: 1150 }
  answer.causes[0].kind: imagePullAlways
  answer.recovery.failures[0].course: untilRepair
