arguments: scenario.yaml
calculation: >
  Centre a has two of etcd's three members. The third cannot write, so Patroni cannot move its lock, and no endpoint
  is removed. Every request needs db, so web is down until the repair.
exitCode: 1
label: FAIL
figures:
  answer.recovery.failures[0].course: untilRepair
  answer.recovery.failures[0].failing: 1
  answer.judgement.reasons[kind=noQuorum].kind: noQuorum
