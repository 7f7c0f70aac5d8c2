apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  extends: ../../common/three-zones.yaml
  topology:
    currency: EUR
    procurement: { leadTime: 2mo, lifetime: 5y }
    regions:
      - name: region
        zones:
          - { name: a, nodePools: &pools [{ name: apps, price: null, procurement: { purchasePrice: 6000, runningCost: 50 } }] }
          - { name: b, nodePools: *pools }
          - { name: c, nodePools: *pools }
  workload:
    objects:
      - apiVersion: apps/v1
        kind: Deployment
        metadata: { name: web }
        spec:
          replicas: 24
