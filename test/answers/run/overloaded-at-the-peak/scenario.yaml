# Six pods of one core have 1.6 cores of work at night, and 4.8 at noon. The file loses a zone at night.
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  extends: ../../common/three-zones.yaml
  workload:
    traffic: [{ service: default/web, from: { region: 100/s }, inCluster: true, timeout: 2s, shape: { daily: { peak: 3, at: 12h } } }]
    load: [{ of: deployment/default/web, cpu: 16ms, queue: 20 }]
    objects:
      - apiVersion: apps/v1
        kind: Deployment
        metadata: { name: web }
        spec:
          template:
            spec:
              topologySpreadConstraints:
                - { maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: DoNotSchedule, nodeTaintsPolicy: Honor, labelSelector: { matchLabels: { app: web } } }
              containers: [{ name: main, image: "registry.example/web:1", resources: { limits: { cpu: "1" } } }]
  failures: [{ kind: power, scope: { zone: a }, at: 2m }]
  objectives: [{ metric: rto, of: deployment/default/web, atMost: 3m }]
