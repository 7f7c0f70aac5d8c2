# Question: which scoring keeps the fewest nodes busy?
apiVersion: seatrial.dev/v1alpha1
kind: Study
metadata: { name: tuning }
spec:
  base: scenario.yaml
  vary:
    strategy:
      path: spec.controlPlane.scheduler.configuration.profiles[0].pluginConfig[NodeResourcesFit].args.scoringStrategy.type
      values: [LeastAllocated, MostAllocated]
    balance:
      path: spec.policies[default].weights.NodeResourcesBalancedAllocation
      values: [1, 0, 5]
  primary: { metric: nodesUsed }
  replications: 6
