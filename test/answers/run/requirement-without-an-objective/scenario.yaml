apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  extends: ../../common/three-zones.yaml
  horizon: 20m
  workload:
    objects:
      - apiVersion: apps/v1
        kind: Deployment
        metadata: { name: web }
        spec:
          replicas: 40
  failures: [{ name: c-lost, kind: power, scope: { zone: c }, at: 2m }]
  requirements: { recoverFrom: [anyZone], capacity: 100% }
