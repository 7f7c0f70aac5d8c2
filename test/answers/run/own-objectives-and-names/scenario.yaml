apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: bank, displayName: 银行 }
spec:
  replications: 1
  warmUp: 1m
  horizon: 12m
  topology:
    sites:
      - name: city
        centres:
          - { name: dc-b5ca2be6, nodePools: [{ name: nodes, count: 2, allocatable: { cpu: "4", memory: 8Gi } }] }
  workload:
    manifests: [services.yaml]
    defaultTraffic: { rate: 10/s }
    placement:
      - { of: deployment/default/svc-eb020120, nodes: [dc-b5ca2be6-nodes-0, dc-b5ca2be6-nodes-1] }
      - { of: deployment/default/svc-d31d0997, nodes: [dc-b5ca2be6-nodes-0] }
  failures:
    - { name: node-lost, kind: power, scope: { node: dc-b5ca2be6-nodes-0 }, at: 2m }
  objectives:
    - { metric: rto, of: deployment/default/svc-d31d0997, atMost: 30m, over: worst }
    - { metric: rto, of: "*", except: [deployment/default/svc-d31d0997], atMost: 2m, over: worst }
  displayNames:
    service/default/svc-eb020120: 网上银行
    service/default/svc-d31d0997: 报表中心
    centre/dc-b5ca2be6: 亦庄
