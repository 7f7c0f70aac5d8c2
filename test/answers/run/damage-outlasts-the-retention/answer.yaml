arguments: scenario.yaml --try-fixes
calculation: >
  The last clean backup is 10d + 24h old at the notice, and 10m older when the restore starts. It was deleted after 7d, so all
  data is lost, and db never serves again. The shortest usual retention above 11d 10m is 14d. With it, 11d of writes are lost,
  which is within the RPO of 12d, and db is back after 10m + 30m.
exitCode: 1
label: FAIL
figures:
  answer.recovery.failures[0].rpo.censored: true
  answer.recovery.failures[0].rto.censored: true
  answer.improvements.solution.label: PASS
  answer.improvements.solution.changes[*].text: { contains: 7d -> 14d }
  answer.improvements.solution.reached[1].value: 11d
