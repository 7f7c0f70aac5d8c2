arguments: scenario.yaml --no-simulate
calculation: >
  The override gives web 16 replicas. After the scale-up, the standby runs all of them: 16 / 4 = 4 nodes.
exitCode: 0
label: WARN
figures:
  plan.search.counts.far/app: 4
