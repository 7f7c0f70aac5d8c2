# Question: how far can this cluster grow before its addresses run out?
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata:
  name: addresses
spec:
  horizon: 20m
  network:
    addresses:
      pods: 10.244.0.0/20 # one /24 per node, so at most 16 nodes
      services: 10.96.0.0/16
      nodes: 192.168.0.0/24
  topology:
    sites:
      - name: metro
        centres:
          - name: production
            nodePools: [{ name: web, count: 12, allocatable: { cpu: "8", memory: 32Gi, pods: "110" } }]
