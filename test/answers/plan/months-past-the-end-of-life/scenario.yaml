apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: budget }
spec:
  extends: ../../common/twelve-nodes.yaml
  topology:
    regions:
      - name: region
        zones:
          - { name: a, nodePools: &pools [{ name: apps, procurement: { endOfLife: { 2026-06: 1 } } }] }
          - { name: b, nodePools: *pools }
          - { name: c, nodePools: *pools }
