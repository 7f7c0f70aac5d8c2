# Question: the link between two centres is down for ten minutes. How many requests fail with Calico, and for how
# long?
#
# Both centres can still reach the third. A network that uses BGP withdraws the routes over the link after a
# while. After the repair, Calico needs seconds to use the link again, and kube-router up to two minutes. A mesh
# routes around the failed link. To compare six container networks:
#   seatrial run scenarios/container-networks/study.yaml
#
# With Calico, requests fail until the link is repaired. That misses the RTO objective, so the exit code is 1.
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata:
  name: container-networks
spec:
  seed: "networks"
  replications: 10
  warmUp: 2m
  horizon: 20m

  topology:
    sites:
      - name: metro
        centres:
          - { name: a, nodePools: [{ name: web, count: 3, allocatable: { cpu: "4", memory: 16Gi } }] }
          - { name: b, nodePools: [{ name: web, count: 3, allocatable: { cpu: "4", memory: 16Gi } }] }
          - { name: c, nodePools: [{ name: web, count: 3, allocatable: { cpu: "4", memory: 16Gi } }] }

  controlPlane:
    etcd: { members: { a: 1, b: 1, c: 1 } }
    apiServers: { a: 1, b: 1, c: 1 }
    controllerManager: { instances: [c, a] }
    scheduler: { instances: [c, a] }

  network:
    container: { plugin: calico }

  workload:
    manifests: [manifests]
    traffic:
      - { service: shop/web, from: { metro: 90/s } }

  failures:
    - { name: fibre, kind: linkDown, scope: { between: [a, b] }, at: 4m, for: 10m }

  objectives:
    - { metric: rto, of: deployment/shop/web, atMost: 2m, over: worst }
