apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  replications: 1
  warmUp: 2m
  horizon: 20m
  topology:
    sites:
      - name: region
        centres:
          - { name: zone-a, nodePools: [{ name: general, count: 3, allocatable: { cpu: "4", memory: 16Gi } }] }
  kubelet: { readiness: 45s }
  workload:
    manifests: [app.yaml]
    traffic: [{ service: shop/web, from: { region: 20/s } }]
