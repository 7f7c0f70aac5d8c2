apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: zone-outage }
spec:
  replications: 9    # three runs for each zone, with different random timing
  warmUp: 2m         # time for the pods to start, which is not measured
  horizon: 15m
  topology:
    regions:
      - name: europe
        zones:
          - name: a
            nodePools: &pools
              - { name: apps, count: 2, price: 0.20, allocatable: { cpu: "4", memory: 16Gi } }
          - { name: b, nodePools: *pools }
          - { name: c, nodePools: *pools }
  controlPlane: { managed: true }
  workload:
    manifests: [webshop]
    overrides:
      - { of: deployment/shop/cart, replicas: 1 }
    traffic:
      - { service: shop/frontend, from: { europe: 100/s }, inCluster: true, retries: 0 }
    calls:
      - { from: deployment/shop/frontend, to: shop/cart, retries: 0 }
  failures:
    - { kind: power, scope: { eachZone: true }, at: 5m, for: 8m, separateRuns: true }
  objectives:
    - { metric: availability, of: service/shop/frontend, atLeast: 99% }
