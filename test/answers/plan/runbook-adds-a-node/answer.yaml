arguments: scenario.yaml --no-simulate
calculation: >
  The standby needs 8 / 4 = 2 nodes after its scale-up. The runbook adds one of them, so 1 must exist.
exitCode: 0
label: WARN
figures:
  plan.search.counts.far/app: 1
