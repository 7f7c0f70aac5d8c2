apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: zone-outage }
spec:
  replications: 9
  warmUp: 2m # time for the pods to start
  horizon: 15m
  topology:
    regions:
      - name: europe
        zones:
          - name: a
            nodePools: &pools
              - { name: apps, count: 2, price: 0.20, allocatable: { cpu: 4, memory: 16Gi } }
          - { name: b, nodePools: *pools }
          - { name: c, nodePools: *pools }
  controlPlane: { managed: true }
  workload:
    manifests: [webshop]
    traffic: [{ service: shop/frontend, from: { europe: 100/s }, inCluster: true }]
    calls: [{ from: deployment/shop/frontend, to: shop/cart }]
  failures:
    - { name: outage, kind: power, scope: { eachZone: true }, at: 5m, for: 8m, separateRuns: true }
  objectives:
    - { metric: rto, of: deployment/shop/frontend, atMost: 90s, over: worst }
