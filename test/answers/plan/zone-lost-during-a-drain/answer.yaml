arguments: scenario.yaml --survive anyZone --drained 1
calculation: >
  Six pods of 4 CPUs need 3 nodes. With one more drained, any two zones need 4, so each has 2. Without the drain, 2 +
  2 + 1 would do.
exitCode: 0
label: PASS
figures:
  plan.search.counts.a/apps: 2
  plan.search.counts.b/apps: 2
  plan.search.counts.c/apps: 2
  breakdown.sets[0].steps.drain: 1
