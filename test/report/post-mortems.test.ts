/**
 * Simulates scenarios that are modelled on public post-mortems and other known incidents. For each, the text
 * summary of the run must say what happened and why.
 */
import { expect, it } from "vitest";
import { simulate } from "../../src/cluster/simulate.ts";
import { conditionSentences } from "../../src/report/condition-sentences.ts";
import { incidentSentence, incidentsOf } from "../../src/report/incidents.ts";
import { compiledOf } from "../cluster/scenarios.ts";

interface Case {
  /** The incident that the case is modelled on. */
  readonly incident: string;
  readonly spec: string;
  readonly manifests: string;
  /** The names and figures of each sentence that must occur. */
  readonly expected: readonly RegExp[];
  /** The run ends soon after the last event that a sentence needs. */
  readonly horizon: string;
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
    horizon: "6m",
    spec: "actors: [{ name: release, at: 5m, do: [{ scale: { of: deployment/default/new, replicas: 2 } }] }]",
    manifests: `---
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata: { name: high }
value: 1000
${workload("Deployment", "shop", 3)}${workload("Deployment", "new", 0, "priorityClassName: high,")}`,
    expected: [/2 pods .*shop.* preempted .*Deployment new.* 5m/],
  },
  {
    incident: "Cloudflare, 2020: one of etcd's members loses one of its two peers",
    horizon: "12m",
    spec: "failures: [{ at: 5m, kind: linkDown, scope: { between: [a, c] }, for: 6m }]",
    manifests: SHOP,
    expected: [/link .*a and c.* 5m.* 6m/],
    // An API server whose etcd member is affected uses another member, so no node may be marked NotReady.
    unexpected: /NotReady/,
  },
  {
    incident: "Civis Analytics: etcd's disks run out of burst credits",
    horizon: "8m",
    spec: `failures: [{ at: 5m, kind: slow, latency: 4000, for: 10m, scope: { all: [${MEMBERS}] } }]`,
    manifests: SHOP,
    expected: [/^etcd .*leader.* 5m.*disks/],
  },
  {
    incident: "a typical kubeadm cluster: all initial certificates expire on the same day",
    horizon: "15m",
    spec: `failures: [{ at: 5m, kind: certificate, scope: { all: [${SERVERS}, { controllerManager: a }] } }, { at: 8m, kind: power, scope: { node: a-w-0 }, for: 10s }]`,
    manifests: SHOP,
    expected: [/kube-controller-manager .*leader.* 5m .*certificates/, /a-w-0 .*kubelet.*certificate/],
  },
  {
    incident: "Jetstack, 2019: a policy webhook blocks the creation of its own pod",
    horizon: "12m",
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
    expected: [/Deployment policy .*webhook policy\.example\.org/],
  },
  {
    incident: "GitHub, 2018: a 43 s network partition, followed by a failover to the replica",
    horizon: "7m",
    spec: `data: [{ of: statefulset/default/db, copies: { from: a, to: b, mode: async, lag: 1s }, writes: 100/s }]
  failures: [{ at: 5m, kind: linkDown, scope: { between: [a, b] }, for: 43s }, { at: 5m40s, kind: power, scope: { centre: a } }]`,
    manifests: workload("StatefulSet", "db", 1),
    expected: [/StatefulSet db .* in b .* 4100 .* 5m 40s/],
  },
  {
    incident: "quay.io, 2020: the registry is down while pods are rescheduled",
    horizon: "12m",
    spec: "kubelet: { registry: c }\n  failures: [{ at: 5m, kind: power, scope: { all: [{ centre: c }, { node: a-w-0 }, { node: a-w-1 }] } }]",
    manifests: workload("Deployment", "shop", 2, "nodeSelector: { topology.kubernetes.io/zone: a },"),
    expected: [/images.*registry in c/],
  },
  {
    incident: "the StatefulSet documentation: a pod is force-deleted while its node still runs",
    horizon: "30m",
    spec: `failures: [{ at: 5m, kind: isolate, scope: { nodeOf: statefulset/default/db }, for: 20m }]
  actors: [{ name: on-call, when: { podTerminatingFor: 2m }, do: [{ deletePods: { force: true } }] }]`,
    manifests: workload("StatefulSet", "db", 1),
    expected: [/db-0 .*two nodes/],
  },
  {
    incident: "a typical cluster with one control plane: etcd is restored from last night's backup",
    horizon: "21m",
    spec: `failures: [{ at: 15m, kind: crash, scope: { all: [${MEMBERS}] }, for: 1s }]
  actors:
    - { name: nightly, at: 5m, do: [{ backup: etcd-a-0 }] }
    - { name: scale, at: 10m, do: [{ scale: { of: deployment/default/shop, replicas: 3 } }] }
    - { name: restore, at: 20m, do: [{ restore: [etcd-a-0, etcd-b-0, etcd-c-0] }] }`,
    manifests: SHOP,
    expected: [/etcd .*restored.* 20m: \d+ .*writes.* 15m/],
  },
  {
    incident: "a faulty time server: node clocks jump back by ten minutes",
    horizon: "10m",
    spec: "failures: [{ at: 5m, kind: clock, back: 10m, scope: { centre: a } }]",
    manifests: SHOP,
    expected: [/NotReady .*clocks/],
  },
];

it.each(CASES.map((postMortem) => [postMortem.incident, postMortem] as const))(
  "%s",
  (_, { spec, horizon, manifests, expected, unexpected }) => {
    const users = manifests.includes("name: shop") ? USERS : "";
    const { model, policies } = compiledOf(
      `
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: case }
spec:
  warmUp: 2m
  horizon: ${horizon}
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
    for (const pattern of expected) {
      expect(lines).toContainEqual(expect.stringMatching(pattern));
      expect(lines.find((line) => pattern.test(line))).toMatchSnapshot();
    }
    if (unexpected !== undefined) expect(lines.join("\n")).not.toMatch(unexpected);
  },
);
