# web runs on EKS in three zones, and calls an RDS instance.
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: {name: shop}
spec:
  replications: 1
  warmUp: 3m
  horizon: 25m
  provider: eks
  controlPlane: {managed: true}
  topology:
    sites:
    - name: eu
      centres:
      - {name: a, nodePools: [{name: app, count: 2, allocatable: {cpu: '8', memory: 32Gi}}]}
      - {name: b, nodePools: [{name: app, count: 2, allocatable: {cpu: '8', memory: 32Gi}}]}
      - {name: c, nodePools: [{name: app, count: 2, allocatable: {cpu: '8', memory: 32Gi}}]}
  network:
    entryPoints:
    - {name: lb, kind: cloudLoadBalancer, provider: aws, type: application, targets: pods}
  external:
  - {name: orders, service: shop/orders, preset: rds-multi-az, centres: [a, b]}
  data: [{of: external/orders, writes: 100/s}]
  objectives:
  - {metric: rto, of: deployment/shop/web, atMost: 5m, over: worst, under: [anyNode, anyCentre]}
  - {metric: rpo, of: external/orders, atMost: 0s, over: worst, under: [anyNode, anyCentre]}
  workload:
    traffic: [{service: shop/web, from: {eu: 100/s}}]
    calls: [{from: deployment/shop/web, to: shop/orders}]
    objects:
    - apiVersion: apps/v1
      kind: Deployment
      metadata: {name: web, namespace: shop}
      spec:
        replicas: 3
        selector: {matchLabels: {app: web}}
        template:
          metadata: {labels: {app: web}}
          spec:
            topologySpreadConstraints:
            - maxSkew: 1
              topologyKey: topology.kubernetes.io/zone
              whenUnsatisfiable: DoNotSchedule
              labelSelector: {matchLabels: {app: web}}
              matchLabelKeys: [pod-template-hash]
              nodeTaintsPolicy: Honor
            - maxSkew: 1
              topologyKey: kubernetes.io/hostname
              whenUnsatisfiable: ScheduleAnyway
              labelSelector: {matchLabels: {app: web}}
            terminationGracePeriodSeconds: 45
            containers:
            - name: web
              image: registry.example/web:1.0
              resources: {requests: {cpu: '1', memory: 1Gi}}
              readinessProbe: {httpGet: {path: /ready, port: 8080}, periodSeconds: 5}
              lifecycle: {preStop: {sleep: {seconds: 25}}}
    - apiVersion: v1
      kind: Service
      metadata: {name: web, namespace: shop}
      spec: {selector: {app: web}, ports: [{port: 8080}]}
    - apiVersion: policy/v1
      kind: PodDisruptionBudget
      metadata: {name: web, namespace: shop}
      spec: {maxUnavailable: 1, selector: {matchLabels: {app: web}}}
