arguments: six-nodes.yaml three-nodes.yaml one-zone.yaml --objectives
calculation: >
  one-zone is the cheapest, but has no node left without a. The other two keep two of three pods, and recover at
  NotReady, within 120 s. Three nodes cost half as much as six. With --objectives, any miss gives exit code 1.
exitCode: 1
label: FAIL
figures:
  answer.choice.chosen: [three-nodes]
  objectives[met=false].variant: { contains: one-zone }
  objectives[met=true].value: { from: 40, to: 56 }
