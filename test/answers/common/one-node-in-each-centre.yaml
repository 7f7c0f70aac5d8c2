# One node of 2 CPUs in each of three centres. It has no workload.
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  replications: 1
  warmUp: 40s
  horizon: 3m
  topology:
    sites:
      - name: metro
        centres:
          - { name: a, nodePools: &pools [{ name: apps, count: 1, allocatable: { cpu: "2", memory: 8Gi } }] }
          - { name: b, nodePools: *pools }
          - { name: c, nodePools: *pools }
