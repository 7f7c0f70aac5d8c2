# Question: two metro centres and a remote one have 2 + 2 + 1 etcd members. Do writes commit within the metro
# area, and what happens when that area is lost?
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: 3-centres-2-2-1 }
spec:
  replications: 4
  warmUp: 2m
  horizon: 20m
  primary: { metric: etcdWriteLatency }
  topology:
    routing: { protocol: bgp, bfd: { interval: 300ms, multiplier: 3 } }
    sites:
      - name: metro
        centres:
          - { name: production, nodePools: [{ name: w, count: 4, allocatable: { cpu: "8", memory: 32Gi } }] }
          - { name: local-dr, nodePools: [{ name: w, count: 4, allocatable: { cpu: "8", memory: 32Gi } }] }
      - name: away
        centres:
          - { name: remote-dr, nodePools: [{ name: w, count: 4, allocatable: { cpu: "8", memory: 32Gi } }] }
  controlPlane: { etcd: { members: { production: 2, local-dr: 2, remote-dr: 1 } } }
  workload:
    manifests: [manifests/shop.yaml]
    traffic: [{ service: shop/web, from: { metro: 300/s } }]
  data:
    - { of: etcd, writes: 50/s }
    - of: statefulset/shop/db
      writes: 120/s
      copies:
        - { from: production, to: local-dr, mode: sync }
        - { from: production, to: remote-dr, mode: async, lag: 2s }
  failures:
    - { name: node-lost, kind: power, scope: { nodeOf: deployment/shop/web }, at: 4m, separateRuns: true }
    - { name: main-centre-lost, kind: power, scope: { centre: production }, at: 4m, separateRuns: true }
    - { name: other-centre-lost, kind: power, scope: { centre: local-dr }, at: 4m, separateRuns: true }
    - { name: line-cut, kind: linkDown, scope: { between: [production, local-dr] }, at: 4m, for: 5m, separateRuns: true }
    - { name: metro-lost, kind: power, scope: { site: metro }, at: 4m, separateRuns: true }
