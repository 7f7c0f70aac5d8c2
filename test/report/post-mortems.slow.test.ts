/**
 * Simulates scenarios that are modelled on public post-mortems and other known incidents. For each, the text
 * summary of the run must say what happened and why.
 */
import { expect, it } from "vitest";
import { simulate } from "../../src/cluster/simulate.js";
import { conditionSentences } from "../../src/report/condition-sentences.js";
import { incidentSentence, incidentsOf } from "../../src/report/incidents.js";
import { compiledOf } from "../cluster/scenarios.js";

interface Case {
  /** The incident that the case is modelled on. */
  readonly incident: string;
  readonly spec: string;
  readonly manifests: string;
  readonly expected: readonly RegExp[];
  readonly unexpected?: RegExp;
}

function workload(kind: string, name: string, replicas: number, spec = ""): string {
  return `---
apiVersion: apps/v1
kind: ${kind}
metadata: { name: ${name} }
spec:
  replicas: ${replicas}
  ${kind === "StatefulSet" ? `serviceName: ${name}` : ""}
  selector: { matchLabels: { app: ${name} } }
  template: { metadata: { labels: { app: ${name} } }, spec: { ${spec} containers: [{ name: c, image: c, readinessProbe: { tcpSocket: { port: 80 }, periodSeconds: 5 }, resources: { requests: { cpu: "3" } } }] } }
---
apiVersion: v1
kind: Service
metadata: { name: ${name} }
spec: { selector: { app: ${name} }, ports: [{ port: 80 }] }
`;
}
const SHOP = workload("Deployment", "shop", 2);
const USERS = "traffic: [{ service: default/shop, from: { a: 10/s } }]";
const MEMBERS = ["a", "b", "c"].map((centre) => `{ etcdMember: etcd-${centre}-0 }`).join();
const SERVERS = ["a", "b", "c"].map((centre) => `{ apiServer: kube-apiserver-${centre}-0 }`).join();

const CASES: readonly Case[] = [
  {
    incident: "Grafana Labs, 2019: pods with a new PriorityClass preempt existing ones",
    spec: "actors: [{ name: release, at: 5m, do: [{ scale: { of: deployment/default/new, replicas: 2 } }] }]",
    manifests: `---
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata: { name: high }
value: 1000
${workload("Deployment", "shop", 3)}${workload("Deployment", "new", 0, "priorityClassName: high,")}`,
    expected: [
      /2 pods of Deployment shop were preempted by higher-priority pods of Deployment new, starting at 5m/,
    ],
  },
  {
    incident: "Cloudflare, 2020: one of etcd's members loses one of its two peers",
    spec: "failures: [{ at: 5m, kind: cut, scope: { between: [a, c] }, for: 6m }]",
    manifests: SHOP,
    expected: [/^The link between a and c was down at 5m, for 6m\.$/],
    // An API server whose etcd member is affected uses another member, so no node may be marked NotReady.
    unexpected: /NotReady/,
  },
  {
    incident: "Civis Analytics: etcd's disks run out of burst credits",
    spec: `failures: [{ at: 5m, kind: slow, latency: 4000, for: 10m, scope: { all: [${MEMBERS}] } }]`,
    manifests: SHOP,
    expected: [/etcd lost its leader repeatedly between 5m.*: the disks of its members were too slow/],
  },
  {
    incident: "a typical kubeadm cluster: all initial certificates expire on the same day",
    spec: `failures: [{ at: 5m, kind: certificate, scope: { all: [${SERVERS}, { controllerManager: a }] } }, { at: 8m, kind: power, scope: { node: a-w-0 }, for: 10s }]`,
    manifests: SHOP,
    expected: [
      /kube-controller-manager had no leader from 5m onwards: the client certificates of its instances had expired/,
      /Node a-w-0 restarted and ran no pods from .* onwards: its kubelet found no API server with a valid certificate/,
    ],
  },
  {
    incident: "Jetstack, 2019: a policy webhook blocks the creation of its own pod",
    spec: "failures: [{ at: 5m, kind: power, scope: { nodeOf: deployment/default/policy } }]",
    manifests: `${workload("Deployment", "policy", 1)}---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: { name: policy }
webhooks:
  - name: policy.example.org
    failurePolicy: Fail
    clientConfig: { service: { name: policy, namespace: default } }
    rules: [{ apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods] }]
    sideEffects: None
    admissionReviewVersions: [v1]
`,
    expected: [
      /No new pod of Deployment policy could be created .*: the admission webhook policy\.example\.org did not/,
    ],
  },
  {
    incident: "GitHub, 2018: a 43 s network partition, followed by a failover to the replica",
    spec: `data: [{ of: statefulset/default/db, copies: { from: a, to: b, mode: async, lag: 1s }, writes: 100/s }]
  failures: [{ at: 5m, kind: cut, scope: { between: [a, b] }, for: 43s }, { at: 5m40s, kind: power, scope: { centre: a } }]`,
    manifests: workload("StatefulSet", "db", 1),
    expected: [
      /failover of StatefulSet db to the copy in b loses 4100 acknowledged writes from before 5m 40s/,
    ],
  },
  {
    incident: "quay.io, 2020: the registry is down while pods are rescheduled",
    spec: "kubelet: { registry: c }\n  failures: [{ at: 5m, kind: power, scope: { all: [{ centre: c }, { node: a-w-0 }, { node: a-w-1 }] } }]",
    manifests: workload("Deployment", "shop", 2, "nodeSelector: { topology.kubernetes.io/zone: a },"),
    expected: [/waited from .* onwards for (its|their) images: the registry in c was unreachable/],
  },
  {
    incident: "the StatefulSet documentation: a pod is force-deleted while its node still runs",
    spec: `failures: [{ at: 5m, kind: isolate, scope: { nodeOf: statefulset/default/db }, for: 20m }]
  actors: [{ name: on-call, when: { podTerminatingFor: 2m }, do: [{ deletePods: { force: true } }] }]`,
    manifests: workload("StatefulSet", "db", 1),
    expected: [/Pod db-0 of StatefulSet db ran on two nodes at once/],
  },
  {
    incident: "a typical cluster with one control plane: etcd is restored from last night's backup",
    spec: `failures: [{ at: 15m, kind: crash, scope: { all: [${MEMBERS}] }, for: 1s }]
  actors:
    - { name: nightly, at: 5m, do: [{ backup: etcd-a-0 }] }
    - { name: scale, at: 10m, do: [{ scale: { of: deployment/default/shop, replicas: 3 } }] }
    - { name: restore, at: 20m, do: [{ restore: [etcd-a-0, etcd-b-0, etcd-c-0] }] }`,
    manifests: SHOP,
    expected: [
      /etcd was restored to an earlier state at 20m: \d+ acknowledged writes from the last 15m were lost/,
    ],
  },
  {
    incident: "a faulty time server: node clocks jump back by ten minutes",
    spec: "failures: [{ at: 5m, kind: clock, back: 10m, scope: { centre: a } }]",
    manifests: SHOP,
    expected: [/nodes were repeatedly marked NotReady .*: their clocks had been set back/],
  },
];

it.each(CASES.map((one) => [one.incident, one] as const))("%s", (_, {
  spec,
  manifests,
  expected,
  unexpected,
}) => {
  const users = manifests.includes("name: shop") ? USERS : "";
  const { model, policies } = compiledOf(
    `
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: case }
spec:
  warmUp: 2m
  horizon: 40m
  topology: { sites: [{ name: m, centres: [{ name: a, nodePools: [{ name: w, count: 3, allocatable: { cpu: "4", memory: 8Gi } }] }, { name: b }, { name: c }] }] }
  controlPlane: { etcd: { members: { a: 1, b: 1, c: 1 } }, apiServers: { a: 1, b: 1, c: 1 }, controllerManager: { instances: [a] } }
  workload:
    manifests: [all.yaml]
    ${users}
  ${spec}`,
    { "all.yaml": manifests },
  );
  const [policy] = policies;
  if (policy === undefined) throw new Error("the scenario has no policy");
  const result = { runs: [simulate(model, policy, 0)] };
  const incident = incidentSentence(incidentsOf(result));
  const lines = [
    incident.slice(0, 1).toUpperCase() + incident.slice(1),
    ...conditionSentences(result, policy.name),
  ];
  for (const pattern of expected) expect(lines.join("\n")).toMatch(new RegExp(pattern.source, "m"));
  if (unexpected !== undefined) expect(lines.join("\n")).not.toMatch(unexpected);
});
