# Two of the variants are too close to separate, and the third misses the objective. Each is measured under its worst failure.
apiVersion: seatrial.dev/v1alpha1
kind: Study
metadata: { name: grace }
spec:
  base: database.yaml
  vary: { spec.controlPlane.controllerManager.nodeMonitorGracePeriod: [50s, 48s, 150s] }
  policies: [default]
  primary: { metric: rto, of: deployment/shop/web }
  also: [{ metric: availability }]
  objectives: [{ metric: rto, of: deployment/shop/web, atMost: 2m, over: worst }]
  replications: 6
