arguments: scenario.yaml --each-failure
calculation: >
  The pods of a lost centre leave the endpoints within 75 s, including an election. DNS needs at most three checks of
  10 s and a TTL of 30 s after that. The sum of 135 s is within the objective of 5m. Routers find a detour around a
  lost link. A node fails once a year, and then fails a sixth of the requests for 40 s to 56 s, which counts as 6 s to
  10 s of downtime. Each row stands for the two nodes of a centre.
exitCode: 0
label: PASS
figures:
  answer.recovery.failures[class=anyNode].downtimePerYear.seconds: { from: 12, to: 20 }
  answer.recovery.failures[failure=centre a lost].rto.value: { from: 40, to: 135 }
  answer.recovery.failures[failure=link a-b down].course: recovers
