arguments: scenario.yaml --no-challenge
calculation: >
  A pod of 64 CPUs fits no node of 8. The database is down before the failure, so there is no RTO or RPO to measure.
  An RTO objective that no run measures counts as missed.
exitCode: 1
label: FAIL
figures:
  answer.recovery.failures[failure=a-lost].wasDown: true
  answer.recovery.failures[failure=a-lost].rto: null
  answer.recovery.failures[failure=a-lost].rpo: null
absent:
  - answer.objectives[status=pass]
