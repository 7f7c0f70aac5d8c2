apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: budget }
spec:
  extends: ../../common/twelve-nodes.yaml
  autoscaling: { nodes: {} }
  topology:
    regions:
      - name: region
        zones:
          - { name: a, nodePools: &pools [{ name: apps, min: 3, max: 5 }] }
          - { name: b, nodePools: *pools }
          - { name: c, nodePools: *pools }
