arguments: scenario.yaml --no-challenge
calculation: >
  The users are cut off for 5 s, until the repair. The later loss of the primary causes a longer outage, which Patroni
  ends by itself. The verdict must give the shorter one as the outage that needed a repair.
exitCode: 0
label: WARN
figures:
  answer.verdict.text: { contains: s outage of db }
