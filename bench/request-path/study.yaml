# Question: how much more CPU does the main scenario need when the whole request path is modelled?
apiVersion: seatrial.dev/v1alpha1
kind: Study
metadata: { name: request-path }
spec:
  base: ../../scenarios/production-centre-lost/scenario.yaml
  primary: { metric: availability, of: service/shop/frontend }
  vary:
    path:
      as-it-stands: {}
      whole:
        spec.metrics: { latency: true }
        spec.network:
          addresses: { pods: 10.244.0.0/16, services: 10.96.0.0/16, nodes: 192.168.0.0/16, nodeMask: 24 }
          container: { plugin: calico, mode: bgp }
          proxy: { mode: ipvs }
          dns: { nodeLocal: true, lookups: 50% }
          entryPoints:
            - { name: shop.example, kind: dns }
            - { name: vip, kind: vrrp, in: [production, local-dr, remote-dr] }
            - { name: nginx, kind: ingress, workload: deployment/ingress/nginx }
        spec.workload.calls:
          - { from: deployment/shop/frontend, to: shop/search, fraction: 40%, retries: 1 }
          - { from: deployment/shop/frontend, to: shop/checkout, fraction: 10%, retries: 1 }
          - { from: deployment/shop/checkout, to: shop/orders-db }
        spec.workload.objects:
          - { apiVersion: v1, kind: Namespace, metadata: { name: ingress } }
          - apiVersion: v1
            kind: Service
            metadata: { name: kube-dns, namespace: kube-system }
            spec: { selector: { app: coredns }, ports: [{ port: 53 }] }
          - apiVersion: apps/v1
            kind: Deployment
            metadata: { name: coredns, namespace: kube-system }
            spec:
              replicas: 3
              selector: { matchLabels: { app: coredns } }
              template:
                metadata: { labels: { app: coredns } }
                spec: { containers: [{ name: coredns, image: coredns, resources: { requests: { cpu: 100m } } }] }
          - apiVersion: v1
            kind: Service
            metadata: { name: nginx, namespace: ingress }
            spec: { selector: { app: nginx }, ports: [{ port: 80 }] }
          - apiVersion: apps/v1
            kind: Deployment
            metadata: { name: nginx, namespace: ingress }
            spec:
              replicas: 6
              selector: { matchLabels: { app: nginx } }
              template:
                metadata: { labels: { app: nginx } }
                spec: { containers: [{ name: nginx, image: nginx, resources: { requests: { cpu: 100m } } }] }
