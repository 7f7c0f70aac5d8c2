apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  extends: ../../common/three-zones.yaml
  topology:
    regions:
      - name: region
        zones:
          - { name: b, nodePools: [{ name: apps, count: 0 }] }
          - { name: c, nodePools: [{ name: apps, count: 0 }] }
  workload:
    objects:
      - apiVersion: apps/v1
        kind: Deployment
        metadata: { name: web }
        spec:
          replicas: 5
          template:
            spec:
              containers: [{ name: main, resources: { requests: { cpu: "4" } } }]
  failures: [{ name: node-lost, kind: power, scope: { nodeOf: deployment/default/web }, at: 2m }]
  objectives:
    - { metric: podsPendingAtEnd, atMost: 0 }
    - { metric: rto, of: deployment/default/web, atMost: 2m, over: worst }
  plan: { pool: a/apps, min: 1, max: 8 }
