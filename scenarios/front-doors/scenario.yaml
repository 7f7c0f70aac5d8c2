# Question: the production centre loses its power. How long until its users get in elsewhere, by the kind of front door?
#
# Here an address of VRRP is shared by the two centres of the metro site. `seatrial run scenarios/front-doors/study.yaml` compares it with a name of its own,
# routes by BGP with and without BFD, a balancer, a plain nginx, and bare node ports.
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata:
  name: front-doors
spec:
  seed: "doors"
  replications: 20
  warmUp: 2m
  horizon: 20m

  topology:
    sites:
      - name: metro
        centres:
          - { name: production, nodePools: [{ name: web, count: 3, allocatable: { cpu: "4", memory: 16Gi } }] }
          - { name: local-dr, nodePools: [{ name: web, count: 3, allocatable: { cpu: "4", memory: 16Gi } }] }
      - name: away
        centres:
          - { name: remote-dr, nodePools: [{ name: web, count: 3, allocatable: { cpu: "4", memory: 16Gi } }] }

  controlPlane:
    etcd: { members: { production: 1, local-dr: 1, remote-dr: 1 } }
    apiServers: { production: 1, local-dr: 1, remote-dr: 1 }
    controllerManager: { instances: [local-dr, remote-dr] }
    scheduler: { instances: [local-dr, remote-dr] }

  network:
    entryPoints:
      - { name: shop, kind: vrrp, in: [production, local-dr], advert: 1s }

  workload:
    manifests: [manifests]
    traffic:
      - { service: shop/web, from: { production: 90/s } }

  failures:
    - { name: production-dark, kind: power, scope: { centre: production }, at: 5m }

  objectives:
    - { metric: rto, of: deployment/shop/web, atMost: 90s }
