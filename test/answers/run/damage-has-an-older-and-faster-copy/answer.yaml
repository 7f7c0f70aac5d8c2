arguments: scenario.yaml --try-fixes
calculation: >
  The log gives the newest copy, so db is back after 10m + 50m + 40m (6,000 s). The hourly backup would bring it back after
  10m + 15m, and lose 20m + 1h of writes. That meets both objectives, so it is advised beside the delayed replica that the
  search finds.
exitCode: 1
label: FAIL
figures:
  answer.recovery.failures[0].rto.value: { from: 6000, to: 6030 }
  answer.explanation.remedy: { contains: 1h 20m }
  answer.explanation.cause[0]: { contains: 50m }
  answer.improvements.solution.label: PASS
