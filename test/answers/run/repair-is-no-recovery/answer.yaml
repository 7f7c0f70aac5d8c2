arguments: scenario.yaml --no-challenge
calculation: >
  The link between the users and the primary is down for 90 s, and Patroni sees no fault. That is within the RTO of 5m,
  but only because of the repair. The loss of the replica in b does no harm.
exitCode: 0
label: WARN
figures:
  answer.recovery.failures[failure=link].rto.end: repair
  answer.recovery.failures[failure=link].manualAction: "yes"
  answer.recovery.failures[failure=link].result: warn
  answer.recovery.failures[failure=b-lost].result: met
