apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  horizon: 2m
  replications: 3
  controlPlane: { mode: ideal }
  topology:
    sites:
      - name: site
        centres:
          - name: a
            nodePools: [{ name: work, count: 4, allocatable: { cpu: "8", memory: 32Gi } }]
  workload:
    manifests: [app.yaml]
