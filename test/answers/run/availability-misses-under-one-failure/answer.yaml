arguments: scenario.yaml --no-challenge
calculation: >
  The failover takes about 30 s of the 210 s that are measured, far more than 0.1 %. The loss of a replica fails no
  request. The table must show the miss, although it is no RTO or RPO.
exitCode: 1
label: FAIL
figures:
  answer.recovery.failures[failure=a-lost].rows[0].of: cluster
  answer.recovery.failures[failure=a-lost].rows[0].result: missed
  answer.recovery.failures[failure=b-lost].result: met
