# A whole node pool is drained. web starts in 90 s, and has a PodDisruptionBudget and a preStop sleep.
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: {name: shop}
spec:
  replications: 1
  warmUp: 3m
  horizon: 25m
  provider: gke
  controlPlane: {managed: true}
  topology:
    sites:
    - name: eu
      centres:
      - name: a
        nodePools:
        - {name: old, count: 1, allocatable: {cpu: '8', memory: 32Gi}, labels: {role: old}}
        - {name: new, count: 1, allocatable: {cpu: '8', memory: 32Gi}, labels: {role: new}}
      - name: b
        nodePools:
        - {name: old, count: 1, allocatable: {cpu: '8', memory: 32Gi}, labels: {role: old}}
        - {name: new, count: 1, allocatable: {cpu: '8', memory: 32Gi}, labels: {role: new}}
      - name: c
        nodePools:
        - {name: old, count: 1, allocatable: {cpu: '8', memory: 32Gi}, labels: {role: old}}
        - {name: new, count: 1, allocatable: {cpu: '8', memory: 32Gi}, labels: {role: new}}
  network:
    entryPoints:
    - {name: lb, kind: cloudLoadBalancer, provider: google, type: application, targets: pods}
  failures:
  - name: pool-migration
    kind: drain
    scope: {all: [{node: a-old-0}, {node: b-old-0}, {node: c-old-0}]}
    at: 5m
  objectives:
  - metric: availability
    of: service/shop/web
    atLeast: 99.9%
    over: worst
    under: [pool-migration]
  workload:
    traffic: [{service: shop/web, from: {eu: 100/s}}]
    timings: [{of: deployment/shop/web, listen: 90s}]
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
            affinity:
              nodeAffinity:
                preferredDuringSchedulingIgnoredDuringExecution:
                - {weight: 100, preference: {matchExpressions: [{key: role, operator: In, values: [old]}]}}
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
