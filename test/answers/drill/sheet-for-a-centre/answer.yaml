arguments: ../../common/patroni.yaml --replications 1
calculation: >
  The sheet expects the scenario's own times: 2 s of lost writes, 60 s until the users enter elsewhere, and 300 s of
  toleration after the node is NotReady. Nothing in it is irreversible, and the drill is aborted at the objective of
  3m.
exitCode: 0
figures:
  rows[id=dataLoss/statefulset/default/db].expected: 2s
  rows[id=entryFailover].expected: 1m
  rows[id=eviction/deployment/default/web].expected: 5m
  abort[0]: { contains: 3m }
