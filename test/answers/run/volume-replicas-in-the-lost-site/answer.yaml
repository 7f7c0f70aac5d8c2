arguments: scenario.yaml
calculation: >
  Both replicas of db's volume are in the city. Its pod can be replaced in far, but has no data there. web needs db,
  so it is down until the repair.
exitCode: 1
label: FAIL
figures:
  answer.recovery.failures[0].course: untilRepair
  answer.judgement.reasons[kind=dataLoss].kind: dataLoss
