apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: traffic }
spec:
  replications: 1
  warmUp: 2m
  horizon: 8m
  topology:
    regions:
      - name: europe
        zones:
          - { name: a, nodePools: &pools [{ name: apps, count: 1, allocatable: { cpu: 4, memory: 16Gi } }] }
          - { name: b, nodePools: *pools }
          - { name: c, nodePools: *pools }
  controlPlane: { managed: true }
  network:
    entryPoints:
      - { name: www, kind: dns, ttl: 60s, check: { every: 10s, failures: 3 } }
  workload:
    manifests: [web.yaml] # a Deployment with one pod in each zone, and its Service
    traffic: [{ service: shop/web, from: { a: 30/s, b: 30/s, c: 30/s } }]
  failures:
    - { name: a-lost, kind: power, scope: { zone: a }, at: 5m }
