# etcd and synchronous Patroni have a member in a, b and far. A runbook covers the loss of the city.
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: {name: shop}
spec:
  replications: 1
  warmUp: 3m
  horizon: 1h
  controlPlane: {etcd: {members: {a: 1, b: 1, far: 1}}}
  topology:
    sites:
    - name: city
      centres:
      - {name: a, nodePools: [{name: app, count: 2, allocatable: {cpu: '8', memory: 32Gi}}]}
      - {name: b, nodePools: [{name: app, count: 2, allocatable: {cpu: '8', memory: 32Gi}}]}
    - name: remote
      centres:
      - {name: far, nodePools: [{name: app, count: 2, allocatable: {cpu: '8', memory: 32Gi}}]}
    links:
    - {between: [a, b], oneWay: 500us}
    - {between: [a, far], oneWay: 7ms}
    - {between: [b, far], oneWay: 7ms}
    routing: {protocol: bgp, bfd: {interval: 300ms, multiplier: 3}}
  network:
    entryPoints:
    - {name: gslb, kind: dns, ttl: 30s, check: {every: 10s, failures: 3, service: shop/web}}
  applications: {detect: true, rules: [{of: statefulset/shop/pg, primaryIn: [a, b]}]}
  data: [{of: statefulset/shop/pg, writes: 100/s}]
  actors:
  - name: disaster
    when: {unreachable: {location: city, for: 2m}}
    after: 10m
    do:
    - {fence: {of: statefulset/shop/pg, in: city}}
    - {fence: {of: etcd, in: city}}
    - {forceNewCluster: etcd-far-0, duration: 10m}
    - {promoteReplica: {of: statefulset/shop/pg, in: far}, duration: 2m}
    - {relaxReplication: {of: statefulset/shop/pg}}
  objectives:
  - {metric: rto, of: deployment/shop/web, atMost: 3m, over: worst, under: [anyNode, anyCentre]}
  - {metric: rpo, of: statefulset/shop/pg, atMost: 0s, over: worst, under: [anyNode, anyCentre]}
  - {metric: rto, of: deployment/shop/web, atMost: 45m, over: worst, under: {site: city}}
  - {metric: rpo, of: statefulset/shop/pg, atMost: 1m, over: worst, under: {site: city}}
  workload:
    traffic: [{service: shop/web, from: {city: 100/s}}]
    calls: [{from: deployment/shop/web, to: shop/pg}]
    objects:
    - apiVersion: apps/v1
      kind: Deployment
      metadata: {name: web, namespace: shop}
      spec:
        replicas: 6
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
    - apiVersion: storage.k8s.io/v1
      kind: StorageClass
      metadata: {name: data, annotations: {storageclass.kubernetes.io/is-default-class: 'true'}}
      provisioner: csi.vsphere.vmware.com
      volumeBindingMode: WaitForFirstConsumer
    - apiVersion: apps/v1
      kind: StatefulSet
      metadata: {name: pg, namespace: shop}
      spec:
        replicas: 3
        serviceName: pg
        selector: {matchLabels: {app: pg}}
        template:
          metadata: {labels: {app: pg}}
          spec:
            affinity:
              podAntiAffinity:
                requiredDuringSchedulingIgnoredDuringExecution:
                - {topologyKey: topology.kubernetes.io/zone, labelSelector: {matchLabels: {app: pg}}}
            containers:
            - name: postgres
              image: ghcr.io/zalando/spilo-17:4.0-p2
              ports: [{containerPort: 5432}]
              resources: {requests: {cpu: '1', memory: 4Gi}}
              readinessProbe: {tcpSocket: {port: 5432}}
              volumeMounts: [{name: data, mountPath: /home/postgres/pgdata}]
              env:
              - name: SPILO_CONFIGURATION
                value: "bootstrap:\n  dcs:\n    failsafe_mode: true\n    synchronous_mode: true\n    synchronous_mode_strict: true\n"
        volumeClaimTemplates:
        - metadata: {name: data}
          spec: {accessModes: [ReadWriteOnce], storageClassName: data, resources: {requests: {storage: 100Gi}}}
    - apiVersion: v1
      kind: Service
      metadata: {name: pg, namespace: shop}
      spec: {selector: {app: pg, spilo-role: master}, ports: [{port: 5432}]}
    - apiVersion: policy/v1
      kind: PodDisruptionBudget
      metadata: {name: pg, namespace: shop}
      spec: {maxUnavailable: 1, selector: {matchLabels: {app: pg}}}
