apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: budget }
spec:
  extends: ../../common/twelve-nodes.yaml
  topology:
    regions:
      - name: region
        zones:
          - { name: a, nodePools: &pools [{ name: apps }, { name: other, count: 0, price: 0.6, procurement: { ownership: rented }, allocatable: { cpu: "8", memory: 32Gi } }] }
          - { name: b, nodePools: *pools }
          - { name: c, nodePools: *pools }
