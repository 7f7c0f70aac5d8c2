arguments: scenario.yaml --policy default --policy packer.yaml --primary nodesUsed
calculation: >
  No pod names the scheduler of packer's only profile, so all eight stay Pending. It uses no node, but that is no
  saving.
exitCode: 0
label: WARN
figures:
  answer.choice.chosen: [default]
  answer.choice.figures[policy=packer].pendingPods: 8
