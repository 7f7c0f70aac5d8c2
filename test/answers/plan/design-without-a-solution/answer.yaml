arguments: scenario.yaml --layouts
calculation: >
  Without the city, etcd needs the runbook, which takes 1m to trigger, 1m to decide, 1m to fence and 1m to run. No
  design and no shorter timer can meet an RTO of 1m.
exitCode: 1
label: FAIL
figures:
  designs[*].result: failed
  designs[layout=stretched].homeLostSeconds: { from: 240, to: 360 }
