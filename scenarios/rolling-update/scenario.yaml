# Question: a new version is rolled out under load, and again while the cluster is nearly full. How many
# requests fail, how long does the rollout take, and does the scheduling policy matter?
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata:
  name: rolling-update
spec:
  seed: "rollout"
  replications: 8
  warmUp: 2m
  horizon: 12m

  topology:
    sites:
      - name: metro
        centres:
          - name: production
            racks: 2
            nodePools: [{ name: web, count: 10, allocatable: { cpu: "4", memory: 16Gi } }]
          - name: local-dr
            racks: 2
            nodePools: [{ name: web, count: 10, allocatable: { cpu: "4", memory: 16Gi } }]

  workload:
    manifests: [manifests]
    rollouts:
      - { at: 3m, deployment: web/front, change: template }
      - { at: 6m, deployment: web/front, change: { replicas: 52 } }
      - { at: 8m, deployment: web/front, change: template }
      - { at: 8m, daemonSet: web/log-agent, change: template }
    traffic:
      - { service: web/front, from: { metro: 400/s } }

  policies:
    - default
    - name: most-allocated
      configuration: # inline; it can also be a file name
        apiVersion: kubescheduler.config.k8s.io/v1
        kind: KubeSchedulerConfiguration
        profiles:
          - pluginConfig:
              - name: NodeResourcesFit
                args:
                  scoringStrategy: { type: MostAllocated }
    - { name: spread-less, weights: { PodTopologySpread: 0 } }

  objectives:
    - { metric: availability, of: service/web/front, atLeast: 0.999 }
    - { metric: podsPendingAtEnd, atMost: 0 }
