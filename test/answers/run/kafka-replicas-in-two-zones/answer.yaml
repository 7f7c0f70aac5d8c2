arguments: scenario.yaml
calculation: >
  With three replicas in two zones, about half of the partitions have two in zone a. These drop below
  min.insync.replicas for 12 of the 13 minutes. The success rate is about 1 - 0.5 x 12 / 13 = 54 %, against 95 %.
exitCode: 1
label: FAIL
figures:
  objectives[0].value: { from: 0.5, to: 0.58 }
  answer.causes[0].kind: partitionsUnavailable
