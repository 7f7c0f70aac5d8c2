arguments: scenario.yaml --load 300%
calculation: >
  Three times the load is 510 requests a second. Each takes 10 ms of orders, which makes 5.1 cores. Its pods are
  limited to one core and have no autoscaler, so it needs 6 replicas instead of 3. Nodes cannot help.
exitCode: 1
label: FAIL
figures:
  isFeasible: false
  bottlenecks[0].of: deployment/default/orders
  bottlenecks[0].needed: 6
