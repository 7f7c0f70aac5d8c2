arguments: scenario.yaml --no-simulate
calculation: >
  The override gives web 16 replicas. No runbook scales the standby up, so it runs 25 % of them: 4 pods on 1 node.
exitCode: 0
label: WARN
figures:
  plan.search.counts.far/app: 1
