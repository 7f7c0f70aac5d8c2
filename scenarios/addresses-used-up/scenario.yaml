# Question: a rollout starts new pods before it stops old ones, and the nodes have no free pod IP addresses.
# Does the rollout ever finish?
#
# Each of the four nodes has 13 pod addresses, and the shop uses all 52. There is CPU and memory for twice as
# many pods, so the scheduler finds nodes for the new pods, but their sandboxes get no address.
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata:
  name: addresses-used-up
spec:
  seed: "addresses"
  replications: 5
  warmUp: 2m
  horizon: 20m

  topology:
    sites:
      - name: metro
        centres:
          - { name: production, nodePools: [{ name: web, count: 4, allocatable: { cpu: "16", memory: 64Gi } }] }

  network:
    addresses: { pods: 10.244.0.0/24, services: 10.96.0.0/16, nodeMask: 28 }

  workload:
    manifests: [manifests]
    traffic:
      - { service: shop/web, from: { metro: 100/s } }
    rollouts:
      - { at: 5m, deployment: shop/web, change: template }

  objectives:
    - { metric: availability, of: service/shop/web, atLeast: 99.9% }
