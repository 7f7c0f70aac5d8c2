arguments: scenario.yaml --try-fixes
calculation: >
  The backup states neither its retention nor its protection. As written, 20m + 1h of writes are lost, and db is back after 40m.
  If only the newest backup is kept, or the ransomware destroys it, all data is lost. No patch may state the better readings,
  so people must lock the backups, and keep them for 2d, which is the shortest usual retention above 1h 30m.
exitCode: 0
label: WARN
figures:
  answer.improvements.solution.label: PASS
  answer.improvements.solution.changes[*].isWorkByHand: true
  answer.improvements.solution.changes[0].text: { contains: 2d }
absent:
  - written[name=fixes.patch]
