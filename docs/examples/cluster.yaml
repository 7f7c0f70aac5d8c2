# A small cluster in three zones, as printed by `kubectl get nodes,configmaps,priorityclasses,pods -A -o yaml`.
apiVersion: v1
items:
- apiVersion: v1
  items:
  - apiVersion: v1
    kind: Node
    metadata:
      creationTimestamp: '2025-01-10T08:00:00Z'
      labels:
        kubernetes.io/hostname: prod-1
        kubernetes.io/os: linux
        topology.kubernetes.io/region: metro
        topology.kubernetes.io/zone: production
      managedFields:
      - apiVersion: v1
        fieldsType: FieldsV1
        fieldsV1:
          f:status:
            f:conditions:
              k:{"type":"Ready"}:
                f:status: {}
        manager: kubelet
        operation: Update
        subresource: status
        time: '2025-06-01T12:00:00Z'
      name: prod-1
      resourceVersion: '90210'
      uid: 5d1c7f0e-prod-1
    spec: {}
    status:
      addresses:
      - address: prod-1
        type: Hostname
      allocatable:
        cpu: '4'
        ephemeral-storage: '95551679124'
        memory: 16Gi
        pods: '110'
      capacity:
        cpu: '4'
        ephemeral-storage: 103079844Ki
        memory: 16Gi
        pods: '110'
      conditions:
      - lastHeartbeatTime: '2025-06-01T12:00:00Z'
        message: kubelet is posting ready status
        reason: KubeletReady
        status: 'True'
        type: Ready
      nodeInfo:
        kubeletVersion: v1.34.1
        operatingSystem: linux
  - apiVersion: v1
    kind: Node
    metadata:
      creationTimestamp: '2025-01-10T08:00:00Z'
      labels:
        kubernetes.io/hostname: prod-2
        kubernetes.io/os: linux
        topology.kubernetes.io/region: metro
        topology.kubernetes.io/zone: production
      managedFields:
      - apiVersion: v1
        fieldsType: FieldsV1
        fieldsV1:
          f:status:
            f:conditions:
              k:{"type":"Ready"}:
                f:status: {}
        manager: kubelet
        operation: Update
        subresource: status
        time: '2025-06-01T12:00:00Z'
      name: prod-2
      resourceVersion: '90210'
      uid: 5d1c7f0e-prod-2
    spec: {}
    status:
      addresses:
      - address: prod-2
        type: Hostname
      allocatable:
        cpu: '4'
        ephemeral-storage: '95551679124'
        memory: 16Gi
        pods: '110'
      capacity:
        cpu: '4'
        ephemeral-storage: 103079844Ki
        memory: 16Gi
        pods: '110'
      conditions:
      - lastHeartbeatTime: '2025-06-01T12:00:00Z'
        message: kubelet is posting ready status
        reason: KubeletReady
        status: 'True'
        type: Ready
      nodeInfo:
        kubeletVersion: v1.34.1
        operatingSystem: linux
  - apiVersion: v1
    kind: Node
    metadata:
      creationTimestamp: '2025-01-10T08:00:00Z'
      labels:
        kubernetes.io/hostname: dr-1
        kubernetes.io/os: linux
        topology.kubernetes.io/region: metro
        topology.kubernetes.io/zone: dr
      managedFields:
      - apiVersion: v1
        fieldsType: FieldsV1
        fieldsV1:
          f:status:
            f:conditions:
              k:{"type":"Ready"}:
                f:status: {}
        manager: kubelet
        operation: Update
        subresource: status
        time: '2025-06-01T12:00:00Z'
      name: dr-1
      resourceVersion: '90210'
      uid: 5d1c7f0e-dr-1
    spec: {}
    status:
      addresses:
      - address: dr-1
        type: Hostname
      allocatable:
        cpu: '4'
        ephemeral-storage: '95551679124'
        memory: 16Gi
        pods: '110'
      capacity:
        cpu: '4'
        ephemeral-storage: 103079844Ki
        memory: 16Gi
        pods: '110'
      conditions:
      - lastHeartbeatTime: '2025-06-01T12:00:00Z'
        message: kubelet is posting ready status
        reason: KubeletReady
        status: 'True'
        type: Ready
      nodeInfo:
        kubeletVersion: v1.34.1
        operatingSystem: linux
  - apiVersion: v1
    kind: Node
    metadata:
      creationTimestamp: '2025-01-10T08:00:00Z'
      labels:
        kubernetes.io/hostname: remote-1
        kubernetes.io/os: linux
        topology.kubernetes.io/region: far
        topology.kubernetes.io/zone: remote
      managedFields:
      - apiVersion: v1
        fieldsType: FieldsV1
        fieldsV1:
          f:status:
            f:conditions:
              k:{"type":"Ready"}:
                f:status: {}
        manager: kubelet
        operation: Update
        subresource: status
        time: '2025-06-01T12:00:00Z'
      name: remote-1
      resourceVersion: '90210'
      uid: 5d1c7f0e-remote-1
    spec: {}
    status:
      addresses:
      - address: remote-1
        type: Hostname
      allocatable:
        cpu: '4'
        ephemeral-storage: '95551679124'
        memory: 16Gi
        pods: '110'
      capacity:
        cpu: '4'
        ephemeral-storage: 103079844Ki
        memory: 16Gi
        pods: '110'
      conditions:
      - lastHeartbeatTime: '2025-06-01T12:00:00Z'
        message: kubelet is posting ready status
        reason: KubeletReady
        status: 'True'
        type: Ready
      nodeInfo:
        kubeletVersion: v1.34.1
        operatingSystem: linux
  - apiVersion: v1
    kind: Node
    metadata:
      creationTimestamp: '2025-01-10T08:00:00Z'
      labels:
        accelerator: a10
        kubernetes.io/hostname: gpu-1
        kubernetes.io/os: linux
        topology.kubernetes.io/region: metro
        topology.kubernetes.io/zone: production
      managedFields:
      - apiVersion: v1
        fieldsType: FieldsV1
        fieldsV1:
          f:status:
            f:conditions:
              k:{"type":"Ready"}:
                f:status: {}
        manager: kubelet
        operation: Update
        subresource: status
        time: '2025-06-01T12:00:00Z'
      name: gpu-1
      resourceVersion: '90210'
      uid: 5d1c7f0e-gpu-1
    spec:
      taints:
      - effect: NoSchedule
        key: dedicated
        value: gpu
    status:
      addresses:
      - address: gpu-1
        type: Hostname
      allocatable:
        cpu: '8'
        ephemeral-storage: '95551679124'
        memory: 64Gi
        nvidia.com/gpu: '2'
        pods: '110'
      capacity:
        cpu: '8'
        ephemeral-storage: 103079844Ki
        memory: 64Gi
        nvidia.com/gpu: '2'
        pods: '110'
      conditions:
      - lastHeartbeatTime: '2025-06-01T12:00:00Z'
        message: kubelet is posting ready status
        reason: KubeletReady
        status: 'True'
        type: Ready
      nodeInfo:
        kubeletVersion: v1.34.1
        operatingSystem: linux
  kind: List
- apiVersion: v1
  data:
    colour: blue
  kind: ConfigMap
  metadata:
    name: settings
    namespace: shop
- apiVersion: scheduling.k8s.io/v1
  kind: PriorityClass
  metadata:
    name: important
  value: 1000
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2025-05-01T10:00:00Z'
    labels:
      app: agent
    name: agent-bbbbb
    namespace: kube-system
    ownerReferences:
    - apiVersion: apps/v1
      blockOwnerDeletion: true
      controller: true
      kind: DaemonSet
      name: agent
      uid: 77-agent
    resourceVersion: '4711'
    uid: 9f00-agent-bbbbb
  spec:
    containers:
    - image: registry.example/agent:1.4
      imagePullPolicy: IfNotPresent
      name: agent
      resources:
        requests:
          cpu: 200m
          memory: 256Mi
      terminationMessagePath: /dev/termination-log
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: prod-1
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: Always
    schedulerName: default-scheduler
    serviceAccountName: default
    tolerations:
    - operator: Exists
  status:
    conditions:
    - status: 'True'
      type: Ready
    phase: Running
    podIP: 10.244.1.7
    qosClass: Burstable
    startTime: '2025-05-01T10:00:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2025-05-01T10:00:00Z'
    labels:
      app: agent
    name: agent-ccccc
    namespace: kube-system
    ownerReferences:
    - apiVersion: apps/v1
      blockOwnerDeletion: true
      controller: true
      kind: DaemonSet
      name: agent
      uid: 77-agent
    resourceVersion: '4711'
    uid: 9f00-agent-ccccc
  spec:
    containers:
    - image: registry.example/agent:1.4
      imagePullPolicy: IfNotPresent
      name: agent
      resources:
        requests:
          cpu: 200m
          memory: 256Mi
      terminationMessagePath: /dev/termination-log
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: prod-2
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: Always
    schedulerName: default-scheduler
    serviceAccountName: default
    tolerations:
    - operator: Exists
  status:
    conditions:
    - status: 'True'
      type: Ready
    phase: Running
    podIP: 10.244.1.7
    qosClass: Burstable
    startTime: '2025-05-01T10:00:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2025-05-01T10:00:00Z'
    labels:
      app: agent
    name: agent-ddddd
    namespace: kube-system
    ownerReferences:
    - apiVersion: apps/v1
      blockOwnerDeletion: true
      controller: true
      kind: DaemonSet
      name: agent
      uid: 77-agent
    resourceVersion: '4711'
    uid: 9f00-agent-ddddd
  spec:
    containers:
    - image: registry.example/agent:1.4
      imagePullPolicy: IfNotPresent
      name: agent
      resources:
        requests:
          cpu: 200m
          memory: 256Mi
      terminationMessagePath: /dev/termination-log
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: dr-1
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: Always
    schedulerName: default-scheduler
    serviceAccountName: default
    tolerations:
    - operator: Exists
  status:
    conditions:
    - status: 'True'
      type: Ready
    phase: Running
    podIP: 10.244.1.7
    qosClass: Burstable
    startTime: '2025-05-01T10:00:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2025-05-01T10:00:00Z'
    labels:
      app: agent
    name: agent-fffff
    namespace: kube-system
    ownerReferences:
    - apiVersion: apps/v1
      blockOwnerDeletion: true
      controller: true
      kind: DaemonSet
      name: agent
      uid: 77-agent
    resourceVersion: '4711'
    uid: 9f00-agent-fffff
  spec:
    containers:
    - image: registry.example/agent:1.4
      imagePullPolicy: IfNotPresent
      name: agent
      resources:
        requests:
          cpu: 200m
          memory: 256Mi
      terminationMessagePath: /dev/termination-log
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: remote-1
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: Always
    schedulerName: default-scheduler
    serviceAccountName: default
    tolerations:
    - operator: Exists
  status:
    conditions:
    - status: 'True'
      type: Ready
    phase: Running
    podIP: 10.244.1.7
    qosClass: Burstable
    startTime: '2025-05-01T10:00:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2025-05-01T10:00:00Z'
    labels:
      app: agent
    name: agent-ggggg
    namespace: kube-system
    ownerReferences:
    - apiVersion: apps/v1
      blockOwnerDeletion: true
      controller: true
      kind: DaemonSet
      name: agent
      uid: 77-agent
    resourceVersion: '4711'
    uid: 9f00-agent-ggggg
  spec:
    containers:
    - image: registry.example/agent:1.4
      imagePullPolicy: IfNotPresent
      name: agent
      resources:
        requests:
          cpu: 200m
          memory: 256Mi
      terminationMessagePath: /dev/termination-log
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: gpu-1
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: Always
    schedulerName: default-scheduler
    serviceAccountName: default
    tolerations:
    - operator: Exists
  status:
    conditions:
    - status: 'True'
      type: Ready
    phase: Running
    podIP: 10.244.1.7
    qosClass: Burstable
    startTime: '2025-05-01T10:00:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2025-05-01T10:00:00Z'
    labels:
      app: web
    name: web-6b7f9-hhhhh
    namespace: shop
    ownerReferences:
    - apiVersion: apps/v1
      blockOwnerDeletion: true
      controller: true
      kind: ReplicaSet
      name: web-6b7f9
      uid: 77-web-6b7f9
    resourceVersion: '4711'
    uid: 9f00-web-6b7f9-hhhhh
  spec:
    containers:
    - image: registry.example/web:1.4
      imagePullPolicy: IfNotPresent
      name: web
      resources:
        requests:
          cpu: '1'
          memory: 1Gi
      terminationMessagePath: /dev/termination-log
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: prod-1
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: Always
    schedulerName: default-scheduler
    serviceAccountName: default
    tolerations:
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
      tolerationSeconds: 300
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
      tolerationSeconds: 300
  status:
    conditions:
    - status: 'True'
      type: Ready
    phase: Running
    podIP: 10.244.1.7
    qosClass: Burstable
    startTime: '2025-05-01T10:00:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2025-05-01T10:00:00Z'
    labels:
      app: web
    name: web-6b7f9-jjjjj
    namespace: shop
    ownerReferences:
    - apiVersion: apps/v1
      blockOwnerDeletion: true
      controller: true
      kind: ReplicaSet
      name: web-6b7f9
      uid: 77-web-6b7f9
    resourceVersion: '4711'
    uid: 9f00-web-6b7f9-jjjjj
  spec:
    containers:
    - image: registry.example/web:1.4
      imagePullPolicy: IfNotPresent
      name: web
      resources:
        requests:
          cpu: '1'
          memory: 1Gi
      terminationMessagePath: /dev/termination-log
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: prod-2
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: Always
    schedulerName: default-scheduler
    serviceAccountName: default
    tolerations:
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
      tolerationSeconds: 300
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
      tolerationSeconds: 300
  status:
    conditions:
    - status: 'True'
      type: Ready
    phase: Running
    podIP: 10.244.1.7
    qosClass: Burstable
    startTime: '2025-05-01T10:00:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2025-05-01T10:00:00Z'
    labels:
      app: cart
    name: cart-6b7f9-kkkkk
    namespace: shop
    ownerReferences:
    - apiVersion: apps/v1
      blockOwnerDeletion: true
      controller: true
      kind: ReplicaSet
      name: cart-6b7f9
      uid: 77-cart-6b7f9
    resourceVersion: '4711'
    uid: 9f00-cart-6b7f9-kkkkk
  spec:
    containers:
    - image: registry.example/cart:1.4
      imagePullPolicy: IfNotPresent
      name: cart
      resources:
        requests:
          cpu: 1500m
          memory: 1Gi
      terminationMessagePath: /dev/termination-log
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: prod-1
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: Always
    schedulerName: default-scheduler
    serviceAccountName: default
    tolerations:
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
      tolerationSeconds: 300
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
      tolerationSeconds: 300
  status:
    conditions:
    - status: 'True'
      type: Ready
    phase: Running
    podIP: 10.244.1.7
    qosClass: Burstable
    startTime: '2025-05-01T10:00:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2025-05-01T10:00:00Z'
    labels:
      app: cart
    name: cart-6b7f9-mmmmm
    namespace: shop
    ownerReferences:
    - apiVersion: apps/v1
      blockOwnerDeletion: true
      controller: true
      kind: ReplicaSet
      name: cart-6b7f9
      uid: 77-cart-6b7f9
    resourceVersion: '4711'
    uid: 9f00-cart-6b7f9-mmmmm
  spec:
    containers:
    - image: registry.example/cart:1.4
      imagePullPolicy: IfNotPresent
      name: cart
      resources:
        requests:
          cpu: 1500m
          memory: 1Gi
      terminationMessagePath: /dev/termination-log
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: prod-2
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: Always
    schedulerName: default-scheduler
    serviceAccountName: default
    tolerations:
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
      tolerationSeconds: 300
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
      tolerationSeconds: 300
  status:
    conditions:
    - status: 'True'
      type: Ready
    phase: Running
    podIP: 10.244.1.7
    qosClass: Burstable
    startTime: '2025-05-01T10:00:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2025-05-01T10:00:00Z'
    labels:
      app: search
    name: search-6b7f9-nnnnn
    namespace: shop
    ownerReferences:
    - apiVersion: apps/v1
      blockOwnerDeletion: true
      controller: true
      kind: ReplicaSet
      name: search-6b7f9
      uid: 77-search-6b7f9
    resourceVersion: '4711'
    uid: 9f00-search-6b7f9-nnnnn
  spec:
    containers:
    - image: registry.example/search:1.4
      imagePullPolicy: IfNotPresent
      name: search
      resources:
        requests:
          cpu: 1500m
          memory: 1Gi
      terminationMessagePath: /dev/termination-log
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: dr-1
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: Always
    schedulerName: default-scheduler
    serviceAccountName: default
    tolerations:
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
      tolerationSeconds: 300
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
      tolerationSeconds: 300
  status:
    conditions:
    - status: 'True'
      type: Ready
    phase: Running
    podIP: 10.244.1.7
    qosClass: Burstable
    startTime: '2025-05-01T10:00:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2025-05-01T10:00:00Z'
    labels:
      app: search
    name: search-6b7f9-ppppp
    namespace: shop
    ownerReferences:
    - apiVersion: apps/v1
      blockOwnerDeletion: true
      controller: true
      kind: ReplicaSet
      name: search-6b7f9
      uid: 77-search-6b7f9
    resourceVersion: '4711'
    uid: 9f00-search-6b7f9-ppppp
  spec:
    containers:
    - image: registry.example/search:1.4
      imagePullPolicy: IfNotPresent
      name: search
      resources:
        requests:
          cpu: 2100m
          memory: 1Gi
      terminationMessagePath: /dev/termination-log
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: remote-1
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: Always
    schedulerName: default-scheduler
    serviceAccountName: default
    tolerations:
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
      tolerationSeconds: 300
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
      tolerationSeconds: 300
  status:
    conditions:
    - status: 'True'
      type: Ready
    phase: Running
    podIP: 10.244.1.7
    qosClass: Burstable
    startTime: '2025-05-01T10:00:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2025-05-01T10:00:00Z'
    labels:
      app: web
    name: web-6b7f9-qqqqq
    namespace: shop
    ownerReferences:
    - apiVersion: apps/v1
      blockOwnerDeletion: true
      controller: true
      kind: ReplicaSet
      name: web-6b7f9
      uid: 77-web-6b7f9
    resourceVersion: '4711'
    uid: 9f00-web-6b7f9-qqqqq
  spec:
    containers:
    - image: registry.example/web:1.4
      imagePullPolicy: IfNotPresent
      name: web
      resources:
        requests:
          cpu: '1'
          memory: 1Gi
      terminationMessagePath: /dev/termination-log
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: dr-1
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: Always
    schedulerName: default-scheduler
    serviceAccountName: default
    tolerations:
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
      tolerationSeconds: 300
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
      tolerationSeconds: 300
  status:
    conditions:
    - status: 'True'
      type: Ready
    phase: Running
    podIP: 10.244.1.7
    qosClass: Burstable
    startTime: '2025-05-01T10:00:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2025-05-02T10:00:00Z'
    labels:
      app: report
    name: report
    namespace: shop
    resourceVersion: '4711'
    uid: 9f00-report
  spec:
    containers:
    - image: registry.example/report:1.4
      imagePullPolicy: IfNotPresent
      name: report
      resources:
        requests:
          cpu: 400m
          memory: 512Mi
      terminationMessagePath: /dev/termination-log
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: remote-1
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: Always
    schedulerName: default-scheduler
    serviceAccountName: default
    tolerations:
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
      tolerationSeconds: 300
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
      tolerationSeconds: 300
  status:
    conditions:
    - status: 'True'
      type: Ready
    phase: Running
    podIP: 10.244.1.7
    qosClass: Burstable
    startTime: '2025-05-02T10:00:00Z'
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2025-06-01T11:00:00Z'
    labels:
      app: web
    name: web-6b7f9-xxxxx
    namespace: shop
    ownerReferences:
    - apiVersion: apps/v1
      blockOwnerDeletion: true
      controller: true
      kind: ReplicaSet
      name: web-6b7f9
      uid: 77-web-6b7f9
    resourceVersion: '4711'
    uid: 9f00-web-6b7f9-xxxxx
  spec:
    containers:
    - image: registry.example/web:1.4
      imagePullPolicy: IfNotPresent
      name: web
      resources:
        requests:
          cpu: 1500m
          memory: 1Gi
      terminationMessagePath: /dev/termination-log
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: Always
    schedulerName: default-scheduler
    serviceAccountName: default
    tolerations:
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
      tolerationSeconds: 300
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
      tolerationSeconds: 300
  status:
    conditions:
    - message: 0/5 nodes are available
      reason: Unschedulable
      status: 'False'
      type: PodScheduled
    phase: Pending
    qosClass: Burstable
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2025-06-01T11:05:00Z'
    labels:
      app: train
    name: train-0
    namespace: shop
    ownerReferences:
    - apiVersion: apps/v1
      blockOwnerDeletion: true
      controller: true
      kind: StatefulSet
      name: train
      uid: 77-train
    resourceVersion: '4711'
    uid: 9f00-train-0
  spec:
    containers:
    - image: registry.example/train:1.4
      imagePullPolicy: IfNotPresent
      name: train
      resources:
        limits:
          nvidia.com/gpu: '1'
        requests:
          cpu: '2'
          memory: 8Gi
          nvidia.com/gpu: '1'
      terminationMessagePath: /dev/termination-log
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: Always
    schedulerName: default-scheduler
    serviceAccountName: default
    tolerations:
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
      tolerationSeconds: 300
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
      tolerationSeconds: 300
  status:
    conditions:
    - message: 0/5 nodes are available
      reason: Unschedulable
      status: 'False'
      type: PodScheduled
    phase: Pending
    qosClass: Burstable
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2025-06-01T11:06:00Z'
    labels:
      app: cache
    name: cache-0
    namespace: shop
    ownerReferences:
    - apiVersion: apps/v1
      blockOwnerDeletion: true
      controller: true
      kind: StatefulSet
      name: cache
      uid: 77-cache
    resourceVersion: '4711'
    uid: 9f00-cache-0
  spec:
    containers:
    - image: registry.example/cache:1.4
      imagePullPolicy: IfNotPresent
      name: cache
      resources:
        requests:
          cpu: 100m
          memory: 256Mi
      terminationMessagePath: /dev/termination-log
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeSelector:
      disk: nvme
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: Always
    schedulerName: default-scheduler
    serviceAccountName: default
    tolerations:
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
      tolerationSeconds: 300
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
      tolerationSeconds: 300
  status:
    conditions:
    - message: 0/5 nodes are available
      reason: Unschedulable
      status: 'False'
      type: PodScheduled
    phase: Pending
    qosClass: Burstable
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: '2025-06-01T11:07:00Z'
    labels:
      app: small
    name: small
    namespace: shop
    resourceVersion: '4711'
    uid: 9f00-small
  spec:
    containers:
    - image: registry.example/small:1.4
      imagePullPolicy: IfNotPresent
      name: small
      resources:
        requests:
          cpu: 100m
          memory: 128Mi
      terminationMessagePath: /dev/termination-log
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: Always
    schedulerName: default-scheduler
    serviceAccountName: default
    tolerations:
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
      tolerationSeconds: 300
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
      tolerationSeconds: 300
  status:
    conditions:
    - message: 0/5 nodes are available
      reason: Unschedulable
      status: 'False'
      type: PodScheduled
    phase: Pending
    qosClass: Burstable
kind: List
metadata:
  resourceVersion: ''
