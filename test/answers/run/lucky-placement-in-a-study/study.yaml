apiVersion: seatrial.dev/v1alpha1
kind: Study
metadata: { name: toleration }
spec:
  base: scenario.yaml
  vary: { spec.controlPlane.apiServer.defaultUnreachableTolerationSeconds: [300, 30] }
  primary: { metric: availability, of: service/default/web }
  objectives: [{ metric: rto, of: deployment/default/web, atMost: 3m, over: worst }]
  replications: 1
