apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  replications: 1
  warmUp: 2m
  horizon: 35m
  topology:
    sites:
      - name: region
        centres:
          - { name: zone-a, nodePools: [{ name: general, count: 3, allocatable: { cpu: "4", memory: 16Gi } }] }
  controlPlane: { controllerManager: { nodeMonitorGracePeriod: 40s } }
  workload:
    manifests: [app.yaml]
    traffic: [{ service: shop/db, from: { region: 20/s } }]
  failures:
    - { kind: power, scope: { nodeOf: statefulset/shop/db }, at: 4m }
  actors:
    - { name: driver, when: { podTerminatingFor: 8m }, do: [{ deletePods: { force: true } }] }
