arguments: one-replica.yaml three-replicas.yaml --objectives
calculation: >
  A lost node is NotReady after at least 40 s, so no layout recovers in 30 s. Three replicas come nearest, because a
  single one also waits for 300 s of toleration.
exitCode: 1
label: FAIL
figures:
  answer.choice.chosen: [three-replicas]
  answer.choice.passes: false
  objectives[*].met: false
