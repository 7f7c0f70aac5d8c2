apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  replications: 1
  warmUp: 2m
  horizon: 5m
  controlPlane: { managed: true }
  topology:
    sites:
      - name: region
        centres:
          - name: a
            nodePools: &pools
              - { name: apps, count: 2, price: 1, allocatable: { cpu: "8", memory: 32Gi } }
          - { name: b, nodePools: *pools }
          - { name: c, nodePools: *pools }
  workload:
    traffic: [{ service: default/web, from: { region: 170/s }, timeout: 2s }]
    calls: [{ from: deployment/default/web, to: default/orders }]
    load:
      - { of: deployment/default/web, cpu: 20ms }
      - { of: deployment/default/orders, cpu: 10ms }
    objects:
      - apiVersion: apps/v1
        kind: Deployment
        metadata: { name: web }
        spec:
          replicas: 6
          selector: { matchLabels: { app: web } }
          template:
            metadata: { labels: { app: web } }
            spec:
              containers: [{ name: main, image: "registry.example/web:1", resources: { requests: { cpu: "1", memory: 1Gi } } }]
      - { apiVersion: v1, kind: Service, metadata: { name: web }, spec: { selector: { app: web }, ports: [{ port: 80 }] } }
      - apiVersion: autoscaling/v2
        kind: HorizontalPodAutoscaler
        metadata: { name: web }
        spec:
          scaleTargetRef: { apiVersion: apps/v1, kind: Deployment, name: web }
          minReplicas: 3
          maxReplicas: 40
          metrics: [{ type: Resource, resource: { name: cpu, target: { type: Utilization, averageUtilization: 60 } } }]
      - apiVersion: apps/v1
        kind: Deployment
        metadata: { name: orders }
        spec:
          replicas: 3
          selector: { matchLabels: { app: orders } }
          template:
            metadata: { labels: { app: orders } }
            spec:
              containers: [{ name: main, image: "registry.example/orders:1", resources: { requests: { cpu: "1", memory: 1Gi }, limits: { cpu: "1" } } }]
      - { apiVersion: v1, kind: Service, metadata: { name: orders }, spec: { selector: { app: orders }, ports: [{ port: 80 }] } }
  objectives:
    - { metric: availability, of: service/default/web, atLeast: 90% }
