# Question: the production centre loses power. Which Services stay available, how long does recovery take, and
# which stage takes longest?
#
# The cluster has three centres in two sites and five etcd members (2+2+1). It runs a shop, its database, an
# agent on every node and a stream of batch jobs. Production loses power after ten minutes and returns fifteen
# minutes later. Four scheduling policies are compared on the same arrivals and the same failure.
#
# Only the frontend is designed to survive this: it is spread over the centres, and has an RTO objective. Checkout
# and search are not, so a policy that packs them into one centre causes an outage of minutes, with a warning.
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata:
  name: production-centre-lost
spec:
  seed: "2026-a"
  replications: 8
  warmUp: 5m
  horizon: 28m

  topology:
    sites:
      - name: metro # topology.kubernetes.io/region
        centres:
          - name: production # topology.kubernetes.io/zone
            racks: 4
            nodePools:
              - { name: web, count: 20, allocatable: { cpu: "8", memory: 32Gi } }
              - name: data
                count: 4
                allocatable: { cpu: "32", memory: 256Gi }
                taints: [{ key: dedicated, value: data, effect: NoSchedule }]
          - name: local-dr
            racks: 4
            nodePools:
              - { name: web, count: 20, allocatable: { cpu: "8", memory: 32Gi } }
              - name: data
                count: 3
                allocatable: { cpu: "32", memory: 256Gi }
                taints: [{ key: dedicated, value: data, effect: NoSchedule }]
      - name: away
        centres:
          - name: remote-dr
            racks: 2
            nodePools:
              - { name: web, count: 16, allocatable: { cpu: "8", memory: 32Gi } }
              - name: data
                count: 2
                allocatable: { cpu: "32", memory: 256Gi }
                taints: [{ key: dedicated, value: data, effect: NoSchedule }]
    links:
      - { between: [production, local-dr], oneWay: { logNormal: { median: 1ms, p99: 2ms } } }
      - { between: [production, remote-dr], oneWay: 15ms, loss: 1e-5 }
      - { between: [local-dr, remote-dr], oneWay: 15ms, loss: 1e-5 }

  controlPlane:
    etcd: { members: { production: 2, local-dr: 2, remote-dr: 1 } }
    apiServers: { production: 2, local-dr: 1, remote-dr: 1 }
    controllerManager: { instances: [production, local-dr], nodeMonitorGracePeriod: 50s }
    scheduler: { instances: [production, local-dr] }

  workload:
    manifests: [manifests/shop/*.yaml]
    arrivals:
      - name: reports
        job: manifests/batch/report.yaml
        process: { poisson: 6/min }
        duration: { logNormal: { median: 2m, p99: 10m } }
    traffic:
      - { service: shop/frontend, from: { metro: 300/s, away: 20/s } }
      - { service: shop/checkout, from: { metro: 40/s, away: 4/s } }
      - { service: shop/search, from: { metro: 80/s, away: 8/s } }

  policies: # compared side by side on the same arrivals and failures
    - default
    - { name: bin-packing, configuration: profiles/most-allocated.yaml }
    - { name: best-fit, plugin: BestFit }
    - { name: round-robin, plugin: RoundRobin }

  failures:
    - { name: production-dark, kind: power, scope: { centre: production }, at: 10m, for: 15m }

  objectives: # a missed objective gives exit code 1
    - { metric: rto, of: deployment/shop/frontend, atMost: 2m, over: worst }

  assumptions:
    - { text: requests do not need shop/orders-db, accepts: hiddenCall }
