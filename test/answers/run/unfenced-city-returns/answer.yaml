arguments: scenario.yaml
calculation: >
  The runbook promotes far and fences nothing. The city's power returns at 6m, and its links at 11m 30s. Its two etcd
  members still have their old quorum, so its primary accepts writes for up to 330 s. These are lost, and the
  objective is 10 s.
exitCode: 1
label: FAIL
figures:
  answer.recovery.failures[0].rpo.value: { from: 290, to: 335 }
