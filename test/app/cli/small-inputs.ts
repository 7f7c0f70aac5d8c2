/** The smallest input for each command that writes results. */
import { deployment, PLACEMENT, SERVICE, type Workspace } from "./harness.ts";

export function writeSmallInputs(workspace: Workspace): void {
  const spread = "    spec:\n      nodeSelector: { kubernetes.io/os: linux }\n      containers:";
  const outage = PLACEMENT.replace("mode: ideal", "managed: true")
    .replace("horizon: 1m", "horizon: 8m")
    .replace("replications: 2", "replications: 1")
    .replace("[pods.yaml]", "[k8s]\n    defaultTraffic: { rate: 10/s }")
    .replace(
      "metric: podsPendingAtEnd, atMost: 0",
      "metric: fullCapacity, of: deployment/default/web, atMost: 1s",
    )
    .concat("  failures: [{ name: lost, kind: power, scope: { node: one-web-0 }, at: 30s }]\n");
  const files = {
    "scenario.yaml": PLACEMENT,
    "pods.yaml": deployment(6),
    "k8s/web.yaml": `${SERVICE}---\n${deployment(1).replace("    spec:\n      containers:", spread)}`,
    "outage.yaml": outage,
    "other-outage.yaml": outage
      .replace("name: placement", "name: other")
      .replace(/metric: fullCapacity.+1s/, "metric: podsPendingAtEnd, atMost: 0"),
    "strict.yaml": PLACEMENT.replace("mode: ideal", "managed: true")
      .replace("replications: 2", "replications: 1")
      .replace(/ {2}plan: .+\n/, ""),
    "queues.yaml": PLACEMENT.replace("[pods.yaml]", "[pods.yaml, kueue.yaml]"),
    "kueue.yaml": `apiVersion: kueue.x-k8s.io/v1beta1
kind: ResourceFlavor
metadata: { name: plain }
---
apiVersion: kueue.x-k8s.io/v1beta1
kind: ClusterQueue
metadata: { name: team }
spec:
  namespaceSelector: {}
  resourceGroups: [{ coveredResources: [cpu], flavors: [{ name: plain, resources: [{ name: cpu, nominalQuota: 4 }] }] }]
`,
    "study.yaml": `apiVersion: seatrial.dev/v1alpha1
kind: Study
metadata: { name: sweep }
spec: { base: scenario.yaml, vary: { spec.horizon: [1m, 2m] }, primary: { metric: podsPendingAtEnd } }
`,
    "etcd.yaml": `apiVersion: seatrial.dev/v1alpha1
kind: EtcdStudy
metadata: { name: small }
spec:
  replications: 1
  warmUp: 5s
  horizon: 10s
  network: { centres: [a, b, c] }
  members: { a: 1, b: 1, c: 1 }
  objectives: [{ metric: leaderChanges, atMost: 5 }]
`,
    "cluster.yaml": `apiVersion: v1
kind: Node
metadata: { name: a, labels: { topology.kubernetes.io/zone: east } }
status: { allocatable: { cpu: "4", memory: 8Gi, pods: "110" }, conditions: [{ type: Ready, status: "True" }] }
---
${deployment(2)}`,
    "top.txt": "NAME CPU(cores) MEMORY(bytes)\nweb-1 100m 64Mi\n",
    "forecast.csv": "month,load\n2027-01,100\n2027-02,150\n",
  };
  for (const [path, text] of Object.entries(files)) workspace.write(path, text);
}
