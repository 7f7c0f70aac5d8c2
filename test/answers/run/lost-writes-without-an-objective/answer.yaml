arguments: scenario.yaml --no-challenge
calculation: >
  The replica that takes over from a lags by 3 s, which is 60 writes at 20 a second. No objective allows that loss.
exitCode: 0
label: WARN
figures:
  answer.recovery.failures[failure=a-lost].rpo.value: { from: 2.9, to: 3.1 }
  answer.recovery.failures[failure=a-lost].lostWrites.value: { from: 59, to: 61 }
  answer.verdict.headline: { contains: (60) }
