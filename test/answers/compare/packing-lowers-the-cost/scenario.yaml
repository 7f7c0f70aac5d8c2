apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  replications: 4
  horizon: 1h
  controlPlane: { managed: true }
  topology:
    sites:
    - name: region
      centres:
      - name: zone-a
        nodePools:
        - name: ci
          count: 6
          allocatable: {cpu: '8', memory: 32Gi}
          min: 1
          max: 10
          price: 0.4
  workload:
    arrivals:
    - pods: task.yaml
      process: {poisson: 1/min}
      duration:
        exponential: {mean: 8m}
  autoscaling:
    nodes: {}
  policies:
  - default
  - {name: most, configuration: most.yaml}
