# Question: two centres and an arbiter have 1 + 1 + 1 etcd members. Is a small third location for one member
# enough to survive the loss of either centre, and what does it not survive?
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: 2-centres-arbiter }
spec:
  replications: 4
  warmUp: 2m
  horizon: 20m
  topology:
    sites:
      - name: metro
        centres:
          - { name: production, nodePools: [{ name: w, count: 6, allocatable: { cpu: "8", memory: 32Gi } }] }
          - { name: local-dr, nodePools: [{ name: w, count: 6, allocatable: { cpu: "8", memory: 32Gi } }] }
      - name: away
        centres:
          - { name: arbiter } # too small to carry the traffic of a failed link, so there is no routing
  controlPlane: { etcd: { members: { production: 1, local-dr: 1, arbiter: 1 } } }
  workload:
    manifests: [manifests/shop.yaml]
    traffic: [{ service: shop/web, from: { metro: 300/s } }]
  data:
    - { of: etcd, writes: 50/s }
    - { of: statefulset/shop/db, copies: { from: production, to: local-dr, mode: sync }, writes: 120/s }
  failures:
    - { name: node-lost, kind: power, scope: { nodeOf: deployment/shop/web }, at: 4m, separateRuns: true }
    - { name: main-centre-lost, kind: power, scope: { centre: production }, at: 4m, separateRuns: true }
    - { name: other-centre-lost, kind: power, scope: { centre: local-dr }, at: 4m, separateRuns: true }
    - { name: line-cut, kind: linkDown, scope: { between: [production, local-dr] }, at: 4m, for: 5m, separateRuns: true }
    - { name: metro-lost, kind: power, scope: { site: metro }, at: 4m, separateRuns: true }
