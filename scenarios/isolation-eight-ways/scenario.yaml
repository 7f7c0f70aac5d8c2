# Question: which of eight isolation rules hold while machines fail, under which policy, and at what cost?
#
# There is one rule for each dimension, from site to container runtime. Each policy runs with the rules
# enforced and with the rules only audited. A rack is partitioned and a centre loses power, so some rules are
# violated under every policy.
#
# The rule one-a-rack must always hold. Without enforcement it does not, so `seatrial compare` exits with 1.
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata:
  name: isolation-eight-ways
spec:
  seed: "2026-i"
  replications: 3
  warmUp: 3m
  horizon: 24m
  also: [{ metric: nodesUsed }, { metric: podsPending }]

  topology:
    sites:
      - name: metro
        centres:
          - name: production
            racks: 3
            nodePools:
              - { name: web, count: 6, allocatable: { cpu: "8", memory: 32Gi } }
              - { name: fast, count: 3, allocatable: { cpu: "8", memory: 32Gi }, numaNodes: 2 }
          - name: local-dr
            racks: 3
            nodePools:
              - { name: web, count: 6, allocatable: { cpu: "8", memory: 32Gi } }
              - { name: fast, count: 3, allocatable: { cpu: "8", memory: 32Gi }, numaNodes: 2 }
      - name: away
        centres:
          - name: remote-dr
            racks: 2
            nodePools:
              - { name: web, count: 6, allocatable: { cpu: "8", memory: 32Gi } }

  kubelet: { cpuManagerPolicy: static, topologyManagerPolicy: best-effort }

  workload:
    manifests: [manifests/shop.yaml, manifests/tenants.yaml]
    arrivals:
      - { name: reports, job: manifests/report.yaml, process: { poisson: 12/min }, duration: { exponential: { mean: 4m } } }

  isolation:
    - { name: data-stays, of: statefulset/shop/orders-db, only: { site: metro } } # site
    - { name: half-survives, of: deployment/shop/frontend, over: centre, survivors: 1/2 } # centre
    - { name: one-a-rack, of: statefulset/shop/orders-db, apart: rack } # rack
    - { name: own-nodes, of: [deployment/shop/pricing, deployment/shop/risk], exclusive: { pool: fast } } # node
    - { name: reports-share, of: namespace/reports, atMost: { cpu: 20% } } # tenant
    - { name: whole-cores, of: [deployment/shop/pricing, deployment/shop/risk], compute: aligned } # compute
    - { name: one-writer, of: deployment/shop/ledger, writers: 1 } # dataPath
    - { name: own-kernel, of: namespace/red, apartFrom: namespace/blue, in: runtime } # runtime

  policies:
    - default
    - { name: default-unruled, without: [isolation] }
    - { name: packed, plugin: BestFit }
    - { name: packed-unruled, plugin: BestFit, without: [isolation] }

  failures:
    - { name: rack-cut-off, kind: isolate, scope: { rack: production-r1 }, at: 5m, for: 13m }
    - { name: remote-dark, kind: power, scope: { centre: remote-dr }, at: 19m, for: 3m }

  # Marking the partitioned rack as out of service frees the volume of a pod that is still writing to it.
  actors:
    - { name: operator, at: 12m, do: [{ outOfService: { rack: production-r1 } }] }
    - { name: operator-later, at: 18m, do: [{ inService: { rack: production-r1 } }] }

  objectives:
    - { metric: violationWorst, of: isolation/one-a-rack, atMost: 0, over: worst }
