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
          - { name: zone-a, nodePools: [{ name: general, count: 4, allocatable: { cpu: "4", memory: 16Gi } }] }
  workload:
    manifests: [app.yaml]
    traffic: [{ service: shop/front, from: { region: 500/s }, timeout: 2s }]
    calls: [{ from: deployment/shop/front, to: shop/stock, retries: 2 }]
    load: [{ of: deployment/shop/stock, cpu: 20ms, queue: 20 }]
