# Users reach web through an Ingress, and ingress-nginx has one replica. The scenario lists no entry point.
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  extends: ../../common/three-zones.yaml
  workload:
    traffic: [{ service: default/web, from: { region: 10/s }, inCluster: false }]
    objects:
      - apiVersion: apps/v1
        kind: Deployment
        metadata: { name: nginx }
        spec:
          selector: { matchLabels: { app: nginx } }
          template:
            metadata: { labels: { app: nginx } }
            spec:
              containers: [{ name: main, image: "registry.k8s.io/ingress-nginx/controller:v1.12.1" }]
      - { apiVersion: v1, kind: Service, metadata: { name: nginx }, spec: { type: LoadBalancer, selector: { app: nginx }, ports: [{ port: 80 }] } }
      - { apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: { name: web }, spec: { ingressClassName: nginx, defaultBackend: { service: { name: web, port: { number: 80 } } } } }
  failures: [{ kind: power, scope: { nodeOf: deployment/default/nginx }, at: 2m }]
  objectives: [{ metric: rto, of: deployment/default/web, atMost: 3m, over: worst }]
