arguments: scenario.yaml --try-fixes
calculation: >
  Both damages are older than the 7d for which the backups are kept, so all data is lost. RDS keeps them for 35d at most. That
  reaches back to the damage of 30d, although the next usual retention would be 90d. Nothing that RDS offers reaches back 90d.
exitCode: 1
label: FAIL
figures:
  answer.improvements.solution.label: FAIL
  answer.improvements.solution.changes[0].edits[0].to: 35d
  answer.improvements.obstacles.length: 1
