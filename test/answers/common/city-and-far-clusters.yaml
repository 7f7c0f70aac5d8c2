# Cluster main has centres a and b in the city, where the users are. Cluster dr has centre far. A node holds four pods.
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: clusters }
spec:
  replications: 1
  warmUp: 1m
  horizon: 6m
  controlPlane: { managed: true }
  topology:
    sites:
      - name: city
        centres:
          - { name: a, nodePools: [{ name: app, count: 2, allocatable: { cpu: "4", memory: 16Gi } }] }
          - { name: b, nodePools: [{ name: app, count: 2, allocatable: { cpu: "4", memory: 16Gi } }] }
      - name: remote
        centres:
          - { name: far, nodePools: [{ name: app, count: 3, allocatable: { cpu: "4", memory: 16Gi } }] }
  clusters:
    - { name: main, centres: [city] }
    - { name: dr, centres: [far] }
  workload:
    objects:
      - apiVersion: apps/v1
        kind: Deployment
        metadata: { name: web }
        spec:
          replicas: 8
          selector: { matchLabels: { app: web } }
          template:
            metadata: { labels: { app: web } }
            spec: { containers: [{ name: main, image: "web:1", resources: { requests: { cpu: "1" } } }] }
      - { apiVersion: v1, kind: Service, metadata: { name: web }, spec: { selector: { app: web }, ports: [{ port: 80 }] } }
    traffic: [{ service: web, from: { city: 100/s } }]
