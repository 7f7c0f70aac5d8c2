arguments: scenario.yaml --no-challenge
calculation: >
  Only the trial shows that a rollout raises web to 12 replicas in dr. That cluster needs 12 / 4 = 3 nodes, and main
  keeps 2 for its 8 pods.
exitCode: 0
label: WARN
figures:
  plan.search.counts.a/app: 1
  plan.search.counts.b/app: 1
  plan.search.counts.far/app: 3
