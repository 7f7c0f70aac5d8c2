arguments: scenario.yaml --try-fixes
calculation: >
  The only backup is not protected, so the ransomware destroys it. All data is lost, and db never serves again. People can make
  it immutable, which no patch does. It is then 20m + 1h old at the notice, and db is back after 10m + 30m.
exitCode: 1
label: FAIL
figures:
  answer.recovery.failures[0].rpo.censored: true
  answer.recovery.failures[0].rto.censored: true
  answer.improvements.solution.label: PASS
  answer.improvements.solution.changes[*].isWorkByHand: true
  answer.improvements.solution.reached[1].value: 1h 20m
absent:
  - written[name=fixes.patch]
