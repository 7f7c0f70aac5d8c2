arguments: scenario.yaml --survive anyNode --no-simulate
calculation: >
  The primary and two replicas of db are in cluster main, and one more replica is in dr. The loss of its node stops no
  write, so it is no outage of the database.
exitCode: 0
label: WARN
figures:
  isFeasible: true
absent:
  - outagesAsToday[*]
