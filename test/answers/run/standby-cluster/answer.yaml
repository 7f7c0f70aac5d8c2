arguments: ../../common/two-clusters.yaml
calculation: >
  The runbook takes 2m to trigger, 5m to decide and 2m to promote. DNS then needs up to three checks of 10 s and a TTL
  of 60 s: 600 s to 640 s, against 900 s. The copy in the standby cluster lags by 5 s.
exitCode: 0
label: PASS
figures:
  answer.recovery.failures[0].rto.value: { from: 600, to: 640 }
  answer.recovery.failures[0].rpo.value: { from: 4.9, to: 5.1 }
  answer.recovery.failures[0].manualAction: "yes"
