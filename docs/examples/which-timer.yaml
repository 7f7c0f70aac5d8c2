# Question: which timer shortens the outage, and which one replaces the lost pods sooner?
apiVersion: seatrial.dev/v1alpha1
kind: Study
metadata: { name: which-timer }
spec:
  base: ../../scenarios/node-failure-defaults/scenario.yaml
  vary:
    spec.controlPlane.controllerManager.nodeMonitorGracePeriod: [90s, 70s, 50s]
    spec.controlPlane.apiServer.defaultUnreachableTolerationSeconds: [300, 30]
  design: oneAtATime
  primary: { metric: rto, of: deployment/default/web }
  also: [{ metric: fullCapacity, of: deployment/default/web }, { metric: evictions }]
  replications: 10
