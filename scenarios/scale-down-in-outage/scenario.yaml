# Question: most users are cut off for 25 minutes, so the load drops. How far do the autoscalers scale down,
# and what happens when all users return at once?
#
# Two services differ only in their HorizontalPodAutoscaler: the first scales down as it does by default, and
# the second never scales down. Both are simulated with and without a node autoscaler that removes nodes.
#
# The service that scales down misses the response time objective, so the exit code is 1.
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata:
  name: scale-down-in-outage
spec:
  seed: "2026-a"
  replications: 4
  warmUp: 5m
  horizon: 50m
  # No policy can serve the users while they are cut off, so the recovery time would be "until repair" for both.
  primary: { metric: availability, of: service/shop/follows }
  also: [{ metric: replicasMin, of: deployment/shop/follows }, { metric: cost }]
  topology:
    sites:
      - name: metro
        centres:
          - name: production
            nodePools: [{ name: web, count: 4, min: 1, max: 6, price: 0.19, allocatable: { cpu: "8", memory: 32Gi } }]
      - name: away # requests enter here and are served in production
        centres: [{ name: gateway }]
    links: [{ between: [production, gateway], oneWay: 15ms }]
  controlPlane:
    etcd: { members: { production: 3 } }
    apiServers: { production: 1 }
  workload:
    manifests: [manifests/*.yaml]
    traffic:
      - { service: shop/follows, from: { gateway: 300/s, production: 60/s }, timeout: 2s, retries: 2 }
      - { service: shop/stays, from: { gateway: 300/s, production: 60/s }, timeout: 2s, retries: 2 }
    load:
      - { of: deployment/shop/*, cpu: 20ms, serviceTime: 35ms, queue: 100 }
  autoscaling:
    nodes: { provisioning: { logNormal: { median: 2m, p99: 5m } } }
  policies:
    - default
    - { name: nodes-stay, without: [nodes] }
  failures:
    - { name: line-cut, kind: linkDown, scope: { between: [production, gateway] }, at: 8m, for: 25m }
  objectives:
    - { metric: responseTimeP99, of: service/shop/*, atMost: 1s }
