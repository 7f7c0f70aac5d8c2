# Question: three of five etcd members fail, so the API server cannot write. What stops, what keeps working,
# and how long after the members return does the cluster react again?
#
# A node fails shortly after the quorum is lost. It cannot be marked NotReady, so its endpoints keep receiving
# traffic until the quorum is back.
#
# That misses the RTO objective, so the exit code is 1.
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata:
  name: etcd-quorum-loss
spec:
  seed: "quorum"
  replications: 8
  warmUp: 2m
  horizon: 15m

  topology:
    sites:
      - name: metro
        centres:
          - name: production
            racks: 2
            nodePools: [{ name: web, count: 6, allocatable: { cpu: "8", memory: 32Gi } }]
          - name: local-dr
            racks: 2
            nodePools: [{ name: web, count: 6, allocatable: { cpu: "8", memory: 32Gi } }]
      - name: away
        centres:
          - name: remote-dr
            nodePools: [{ name: web, count: 3, allocatable: { cpu: "8", memory: 32Gi } }]

  controlPlane:
    etcd: { members: { production: 2, local-dr: 2, remote-dr: 1 } }
    apiServers: { production: 1, local-dr: 1, remote-dr: 1 }

  workload:
    manifests: [manifests]
    arrivals:
      - { name: tasks, pods: arriving/task.yaml, process: { every: 20s }, duration: 40s }
    traffic:
      - { service: web/front, from: { metro: 120/s, away: 10/s } }

  failures:
    - { name: member-0, kind: crash, scope: { etcdMember: etcd-production-0 }, at: 4m, for: 3m }
    - { name: member-1, kind: crash, scope: { etcdMember: etcd-production-1 }, at: 4m, for: 3m }
    - { name: member-2, kind: crash, scope: { etcdMember: etcd-local-dr-0 }, at: 4m, for: 3m }
    - { name: node-dies-unseen, kind: power, scope: { node: local-dr-web-2 }, at: 5m }

  objectives:
    - { metric: rto, of: deployment/web/front, atMost: 2m, over: worst }
