# Question: three cities have one centre and one etcd member each. How long does an etcd write take, and
# what happens when the first or the second city is lost?
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: 3-cities }
spec:
  replications: 4
  warmUp: 2m
  horizon: 20m
  primary: { metric: etcdWriteLatency }
  topology:
    routing: { protocol: bgp, bfd: { interval: 300ms, multiplier: 3 } }
    sites:
      - name: first-city
        centres:
          - { name: production, nodePools: [{ name: w, count: 4, allocatable: { cpu: "8", memory: 32Gi } }] }
      - name: second-city
        centres:
          - { name: second, nodePools: [{ name: w, count: 4, allocatable: { cpu: "8", memory: 32Gi } }] }
      - name: third-city
        centres:
          - { name: third, nodePools: [{ name: w, count: 4, allocatable: { cpu: "8", memory: 32Gi } }] }
  controlPlane: { etcd: { members: { production: 1, second: 1, third: 1 } } }
  workload:
    manifests: [manifests/shop.yaml]
    traffic: [{ service: shop/web, from: { first-city: 300/s } }]
  data:
    - { of: etcd, writes: 50/s }
    - { of: statefulset/shop/db, copies: { from: production, to: second, mode: async, lag: 2s }, writes: 120/s }
  failures:
    - { name: node-lost, kind: power, scope: { nodeOf: deployment/shop/web }, at: 4m, separateRuns: true }
    - { name: main-centre-lost, kind: power, scope: { centre: production }, at: 4m, separateRuns: true }
    - { name: other-centre-lost, kind: power, scope: { centre: second }, at: 4m, separateRuns: true }
    - { name: line-cut, kind: linkDown, scope: { between: [production, second] }, at: 4m, for: 5m, separateRuns: true }
