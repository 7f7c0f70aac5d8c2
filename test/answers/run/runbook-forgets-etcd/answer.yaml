arguments: scenario.yaml
calculation: >
  One of etcd's three members is left, and no step restores its quorum. Patroni keeps its lock in the Kubernetes API,
  so the promotion fails, and web is down until the repair.
exitCode: 1
label: FAIL
figures:
  answer.recovery.failures[0].course: untilRepair
  answer.judgement.reasons[kind=noQuorum].kind: noQuorum
