/** The manifests of a small example shop, for users who run `seatrial init` without any of their own. */
import type { TextFile } from "../../kube/read/texts.ts";

/** Returns a Deployment and its Service. The pods are spread over zones and have a readiness probe. */
function deployment(name: string, replicas: number, cpu: string, memory: string): string {
  return `apiVersion: apps/v1
kind: Deployment
metadata: { name: ${name}, namespace: shop }
spec:
  replicas: ${replicas}
  selector: { matchLabels: { app: ${name} } }
  template:
    metadata: { labels: { app: ${name} } }
    spec:
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector: { matchLabels: { app: ${name} } }
      containers:
        - name: ${name}
          image: registry.example.com/${name}:1
          ports: [{ containerPort: 8080 }]
          readinessProbe: { httpGet: { path: /ready, port: 8080 }, periodSeconds: 5 }
          resources: { requests: { cpu: ${cpu}, memory: ${memory} } }
---
apiVersion: v1
kind: Service
metadata: { name: ${name}, namespace: shop }
spec: { selector: { app: ${name} }, ports: [{ port: 80, targetPort: 8080 }] }
`;
}

export const EXAMPLE: readonly TextFile[] = [
  { path: "manifests/frontend.yaml", text: deployment("frontend", 6, "500m", "512Mi") },
  { path: "manifests/cart.yaml", text: deployment("cart", 3, "250m", "256Mi") },
];
