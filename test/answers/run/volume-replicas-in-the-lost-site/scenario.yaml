apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  replications: 1
  warmUp: 2m
  horizon: 20m
  topology:
    sites:
      - name: city
        centres:
          - { name: a, nodePools: [{ name: app, count: 1, price: 0.4, allocatable: { cpu: "4", memory: 32Gi } }] }
          - { name: b, nodePools: [{ name: app, count: 1, price: 0.4, allocatable: { cpu: "4", memory: 32Gi } }] }
      - name: remote
        centres:
          - { name: far, nodePools: [{ name: app, count: 1, price: 0.4, allocatable: { cpu: "4", memory: 32Gi } }] }
    links:
      - { between: [a, b], oneWay: 500us }
      - { between: [a, far], oneWay: 5ms }
      - { between: [b, far], oneWay: 5ms }
  controlPlane: { managed: true }
  objectives: [{ metric: rto, of: deployment/default/web, atMost: 10m, over: worst }]
  failures: [{ name: city-lost, kind: power, scope: { site: city }, at: 3m }]
  actors: [{ name: on-call, at: 5m, do: [{ outOfService: { site: city } }] }]
  workload:
    traffic: [{ service: default/web, from: { city: 100/s } }]
    calls: [{ from: deployment/default/web, to: default/db }]
    objects:
      - { apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: { name: mirrored }, provisioner: pxd.portworx.com, parameters: { repl: "2", zones: "a,b" }, volumeBindingMode: WaitForFirstConsumer }
      - apiVersion: apps/v1
        kind: Deployment
        metadata: { name: web }
        spec:
          replicas: 3
          selector: { matchLabels: { app: web } }
          template:
            metadata: { labels: { app: web } }
            spec:
              topologySpreadConstraints: [{ maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: ScheduleAnyway, labelSelector: { matchLabels: { app: web } } }]
              containers: [{ name: main, image: "web:1", resources: { requests: { cpu: "1", memory: 1Gi } } }]
      - { apiVersion: v1, kind: Service, metadata: { name: web }, spec: { selector: { app: web }, ports: [{ port: 80 }] } }
      - apiVersion: apps/v1
        kind: StatefulSet
        metadata: { name: db }
        spec:
          replicas: 1
          serviceName: db
          volumeClaimTemplates: [{ metadata: { name: data }, spec: { storageClassName: mirrored, accessModes: [ReadWriteOnce], resources: { requests: { storage: 100Gi } } } }]
          selector: { matchLabels: { app: db } }
          template:
            metadata: { labels: { app: db } }
            spec:
              affinity: { nodeAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, preference: { matchExpressions: [{ key: topology.kubernetes.io/zone, operator: In, values: [a] }] } }] } }
              containers: [{ name: main, image: "db:1", resources: { requests: { cpu: "1", memory: 1Gi } } }]
      - { apiVersion: v1, kind: Service, metadata: { name: db }, spec: { selector: { app: db }, ports: [{ port: 80 }] } }
