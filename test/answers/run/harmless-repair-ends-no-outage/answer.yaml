arguments: scenario.yaml --no-challenge
calculation: >
  During the outage, a scheduler restarts and an operator uncordons a node. Patroni needs neither to fail over, so the
  recovery is automatic. The failover loses writes that no objective allows.
exitCode: 0
label: WARN
figures:
  answer.recovery.failures.length: 1
  answer.recovery.failures[0].rto.end: automatic
  answer.recovery.failures[0].manualAction: "no"
