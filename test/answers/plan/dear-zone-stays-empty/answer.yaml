arguments: scenario.yaml --replica shop/web --no-simulate
calculation: >
  Six nodes must remain after the loss of any zone. Six each in a and b cost 12, and three in every zone cost 15,
  because a node in c costs 3. The remaining nodes are full, and a and b are at their maximum, so another replica
  needs a node in c.
exitCode: 0
label: WARN
figures:
  plan.search.counts.a/apps: 6
  plan.search.counts.b/apps: 6
  plan.search.counts.c/apps: 0
  plan.search.cost: 12
  plan.search.proven: true
  replicas[0].free: 0
  replicas[0].next: 3
