# Question: the line between two centres is cut for ten minutes. What do the users lose under each of six container networks?
#
# Both centres still reach the third. A network that routes by BGP gives the line up after a while, and needs up to a minute more than the
# line to use it again; a mesh sends around it. `seatrial run scenarios/container-networks/study.yaml` compares all six.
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
    - { metric: availability, of: service/shop/web, atLeast: 80% }
