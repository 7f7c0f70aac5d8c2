apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  horizon: 12m
  warmUp: 1m
  replications: 1
  controlPlane: { managed: true }
  topology:
    sites:
      - name: region
        centres:
          - { name: a, nodePools: [{ name: app, count: 1, price: 1, allocatable: { cpu: "8", memory: 32Gi } }, { name: data, count: 1, price: 4, allocatable: { cpu: "16", memory: 64Gi }, labels: { role: data }, taints: [{ key: data, effect: NoSchedule }] }] }
          - { name: b, nodePools: [{ name: app, count: 1, price: 1, allocatable: { cpu: "8", memory: 32Gi } }, { name: data, count: 1, price: 4, allocatable: { cpu: "16", memory: 64Gi }, labels: { role: data }, taints: [{ key: data, effect: NoSchedule }] }] }
          - { name: c, nodePools: [{ name: app, count: 1, price: 1, allocatable: { cpu: "8", memory: 32Gi } }, { name: data, count: 1, price: 4, allocatable: { cpu: "16", memory: 64Gi }, labels: { role: data }, taints: [{ key: data, effect: NoSchedule }] }] }
  workload:
    objects:
      - apiVersion: apps/v1
        kind: Deployment
        metadata: { name: web }
        spec:
          replicas: 2
          selector: { matchLabels: { app: web } }
          template:
            metadata: { labels: { app: web } }
            spec:
              containers: [{ name: main, image: "registry.example/web:1", resources: { requests: { cpu: "4", memory: 1Gi } } }]
      - { apiVersion: v1, kind: Service, metadata: { name: web }, spec: { selector: { app: web }, ports: [{ port: 80 }] } }
      - apiVersion: apps/v1
        kind: StatefulSet
        metadata: { name: pg }
        spec:
          replicas: 3
          serviceName: pg
          selector: { matchLabels: { app: pg } }
          template:
            metadata: { labels: { app: pg } }
            spec:
              nodeSelector: { role: data }
              tolerations: [{ key: data, operator: Exists }]
              topologySpreadConstraints: [{ maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: ScheduleAnyway, labelSelector: { matchLabels: { app: pg } } }]
              containers: [{ name: main, image: "registry.example/pg:1", resources: { requests: { cpu: "4", memory: 1Gi } } }]
      - { apiVersion: v1, kind: Service, metadata: { name: pg }, spec: { selector: { app: pg, spilo-role: master }, ports: [{ port: 80 }] } }
    traffic: [{ service: default/web, from: { region: 10/s } }]
    calls: [{ from: deployment/default/web, to: default/pg }]
  applications:
    rules:
      - { of: statefulset/default/pg, profile: patroni }
