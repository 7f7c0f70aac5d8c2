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
          replicas: 5
          template:
            spec:
              containers: [{ name: main, resources: { requests: { cpu: "6" } } }]
  topology:
    regions:
      - name: region
        zones: [{ name: a, nodePools: [{ name: apps, min: 2, max: 6 }] }]
  autoscaling: { nodes: { by: cluster-autoscaler } }
  failures: [{ name: b-lost, kind: power, scope: { zone: b }, at: 2m }]
  objectives: [{ metric: rto, of: deployment/default/web, atMost: 2m, over: worst }]
