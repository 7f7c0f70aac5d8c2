arguments: ../no-layout-passes/one-replica.yaml ../no-layout-passes/three-replicas.yaml
calculation: >
  As in no-layout-passes, even the chosen layout needs more than its 30 s. The label says so. Without --objectives,
  that does not change the exit code.
exitCode: 0
label: FAIL
figures:
  answer.choice.chosen: [three-replicas]
  answer.choice.passes: false
