apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  replications: 1
  warmUp: 2m
  horizon: 25m
  topology:
    sites:
      - name: region
        centres:
          - { name: zone-a, nodePools: [{ name: general, count: 3, allocatable: { cpu: "4", memory: 16Gi } }] }
      - name: internet
        centres: [{ name: registry }]
  controlPlane: { etcd: { members: { zone-a: 3 } } }
  kubelet: { registry: registry }
  workload:
    manifests: [app.yaml]
    traffic: [{ service: shop/web, from: { zone-a: 100/s } }]
  failures:
    - { name: registry-down, kind: power, scope: { centre: registry }, at: 4m, for: 15m }
    - { name: crash, kind: crash, scope: { containersOf: deployment/shop/web }, at: 5m }
