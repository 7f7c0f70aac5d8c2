# Question: two clusters run in separate centres, each with three etcd members, and a database is replicated
# asynchronously. How much data and time does a failover cost?
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: 2-clusters-async }
spec:
  replications: 4
  warmUp: 2m
  horizon: 20m
  topology:
    sites:
      - name: metro
        centres:
          - { name: production, nodePools: [{ name: w, count: 12, allocatable: { cpu: "8", memory: 32Gi } }] }
      - name: away
        centres:
          - { name: second-cluster, nodePools: [{ name: w, count: 4, allocatable: { cpu: "8", memory: 32Gi } }] }
  clusters:
    - { name: first, centres: [production] }
    - { name: second, centres: [second-cluster] }
  workload:
    manifests: [manifests/shop.yaml]
    traffic: [{ service: shop/web, from: { metro: 300/s } }]
  # Both clusters are deployed from the same repository, so no Kubernetes object is lost with an etcd.
  data:
    - { of: statefulset/shop/db, copies: { from: production, to: second-cluster, mode: async, lag: 2s }, writes: 120/s }
  failures:
    - { name: node-lost, kind: power, scope: { nodeOf: deployment/shop/web }, at: 4m, separateRuns: true }
    - { name: main-centre-lost, kind: power, scope: { centre: production }, at: 4m, separateRuns: true }
    - { name: other-centre-lost, kind: power, scope: { centre: second-cluster }, at: 4m, separateRuns: true }
    - { name: line-cut, kind: linkDown, scope: { between: [production, second-cluster] }, at: 4m, for: 5m, separateRuns: true }
