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
          - { name: zone-a, nodePools: [{ name: general, count: 6, allocatable: { cpu: "4", memory: 16Gi } }] }
  workload:
    manifests: [app.yaml]
    traffic: [{ service: metrics/ingest, from: { region: 200/s }, timeout: 2s }]
    load: [{ of: deployment/metrics/ingest, cpu: 80ms, queue: 50 }]
    rollouts: [{ at: 5m, deployment: tenant/newcomer, change: { replicas: 4 } }]
