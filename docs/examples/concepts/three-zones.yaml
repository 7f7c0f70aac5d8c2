apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: three-zones }
spec:
  extends: applications.yaml
  replications: 3
  topology:
    regions:
      - name: europe
        zones:
          - { name: a, nodePools: [{ name: apps, count: 1 }] }
          - { name: c, nodePools: [{ name: apps, count: 1, allocatable: { cpu: 4, memory: 16Gi } }] }
