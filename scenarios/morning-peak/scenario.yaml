# Question: the production centre is lost at the morning peak. Can the other centres carry the load, and which
# kind of autoscaling reacts in time?
#
# Requests use CPU, and the traffic rises through the morning. After half an hour, production loses power
# permanently. The policies compare the full set-up with one that lacks the HorizontalPodAutoscaler, new nodes
# or spare capacity.
#
# Without the HorizontalPodAutoscaler, the RTO objective is missed, so `seatrial compare` exits with 1.
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata:
  name: morning-peak
spec:
  seed: "2026-a"
  replications: 4
  warmUp: 5m
  horizon: 60m
  primary: { metric: availability, of: service/shop/web }
  also: [{ metric: cost }]
  topology:
    sites:
      - name: metro
        centres:
          - name: production
            nodePools: [{ name: web, count: 2, max: 8, price: 0.19, allocatable: { cpu: "8", memory: 32Gi } }]
          - name: local-dr
            nodePools: [{ name: web, count: 2, max: 8, price: 0.19, allocatable: { cpu: "8", memory: 32Gi } }]
      - name: away
        centres:
          - name: remote-dr
            nodePools: [{ name: web, count: 2, max: 8, price: 0.19, allocatable: { cpu: "8", memory: 32Gi } }]
  workload:
    manifests: [manifests/*.yaml]
    traffic:
      - service: shop/web
        from: { metro: 700/s, away: 100/s }
        shape:
          steps: # traffic rises through the morning
            - { at: 8m, times: 1.25 }
            - { at: 12m, times: 1.5 }
            - { at: 16m, times: 1.75 }
            - { at: 20m, times: 2 }
        timeout: 4s
        retries: 1
    load:
      - { of: deployment/shop/web, cpu: 20ms, serviceTime: 35ms, queue: 100 }
  autoscaling:
    nodes: { provisioning: { logNormal: { median: 2m, p99: 5m } } }
  policies:
    - default
    - { name: no-pod-autoscaler, without: [horizontal] }
    - { name: no-new-nodes, without: [nodes] }
    - { name: no-spare, without: [deployment/spare/placeholder] }
  failures:
    - { name: production-dark, kind: power, scope: { centre: production }, at: 30m }
  objectives:
    - { metric: rto, of: deployment/shop/web, atMost: 2m, over: worst }

  plan: { pool: local-dr/web, min: 2, max: 8 } # with --policy no-new-nodes: how many nodes would have been enough?
