# Question: a centre is down for two minutes. Why is one of two similar services still down 50 minutes later?
#
# Both services have the same clients, which time out and retry. One service has an unbounded queue, so it
# keeps working on requests that have already timed out. The other rejects the requests that it cannot answer
# in time.
#
# The service with the unbounded queue misses the RTO objective, so the exit code is 1.
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata:
  name: retry-storm
spec:
  seed: "2026-a"
  replications: 4
  warmUp: 5m
  horizon: 60m
  topology:
    sites:
      - name: metro
        centres:
          - name: one
            nodePools: [{ name: web, count: 4, allocatable: { cpu: "8", memory: 32Gi } }]
          - name: two
            nodePools: [{ name: web, count: 4, allocatable: { cpu: "8", memory: 32Gi } }]
  workload:
    manifests: [manifests/*.yaml]
    traffic:
      - { service: shop/endless-queue, from: { metro: 640/s }, timeout: 2s, retries: 3 }
      - { service: shop/short-queue, from: { metro: 640/s }, timeout: 2s, retries: 3 }
    load:
      - { of: deployment/shop/endless-queue, cpu: 20ms }
      - { of: deployment/shop/short-queue, cpu: 20ms, queue: 50 }
  failures:
    - { name: one-dark, kind: power, scope: { centre: one }, at: 10m, for: 2m }
  objectives:
    - { metric: rto, of: deployment/shop/*, atMost: 5m, over: worst }
