arguments: study.yaml
calculation: >
  With two replicas, a new cluster can have both in zone a, whose loss then costs about 6m against 180 s. Five replicas on
  different nodes cannot all be on the two nodes of that zone, so they recover within 56 s.
exitCode: 1
label: FAIL
figures:
  answer.verdict.challenged: true
  objectives[variant=replicas=2].met: false
  objectives[variant=replicas=5].met: true
