# Question: the link between the two metro centres goes down, while the remote centre still reaches both. Does
# the control plane keep working, which requests fail on each side, and how long does recovery take after the
# repair?
#
# Later the same link fails in one direction only, which is harder to detect.
#
# This network has no routing, so requests fail until the link is repaired. That misses the RTO objective, so the
# exit code is 1. To send the traffic through the remote centre, add this to the topology:
#   routing: { protocol: bgp, bfd: { interval: 300ms, multiplier: 3 } }
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata:
  name: link-cut
spec:
  seed: "fibre"
  replications: 8
  warmUp: 2m
  horizon: 16m

  topology:
    sites:
      - name: metro
        centres:
          - name: production
            racks: 2
            nodePools: [{ name: web, count: 8, allocatable: { cpu: "8", memory: 32Gi } }]
          - name: local-dr
            racks: 2
            nodePools: [{ name: web, count: 8, allocatable: { cpu: "8", memory: 32Gi } }]
      - name: away
        centres:
          - name: remote-dr
            racks: 1
            nodePools: [{ name: web, count: 4, allocatable: { cpu: "8", memory: 32Gi } }]
    links:
      - { between: [production, local-dr], oneWay: { logNormal: { median: 1ms, p99: 2ms } } }
      - { between: [production, remote-dr], oneWay: 15ms, loss: 1e-5 }
      - { between: [local-dr, remote-dr], oneWay: 15ms, loss: 1e-5 }

  controlPlane:
    etcd: { members: { production: 2, local-dr: 2, remote-dr: 1 } }
    apiServers: { production: 1, local-dr: 1, remote-dr: 1 }

  workload:
    manifests: [manifests/*.yaml]
    traffic:
      - { service: web/front, from: { production: 60/s, local-dr: 60/s } }

  failures:
    - { name: fibre-cut, kind: linkDown, scope: { between: [production, local-dr] }, at: 4m, for: 4m }
    - name: one-way-cut
      kind: linkDown
      scope: { link: { from: local-dr, to: production } }
      at: 12m
      for: { uniform: { min: 30s, max: 90s } }

  objectives:
    - { metric: rto, of: deployment/web/front, atMost: 2m, over: worst }
