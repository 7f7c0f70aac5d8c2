apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: budget }
spec:
  extends: ../../common/twelve-nodes.yaml
  topology:
    regions:
      - name: region
        zones:
          - { name: a, nodePools: &pools [{ name: apps, price: null, procurement: { purchasePrice: 12000, runningCost: 92, leadTime: 2mo } }] }
          - { name: b, nodePools: *pools }
          - { name: c, nodePools: *pools }
