/** Which changes the manifests show to be safe, which they leave open, and which they speak against. */
import { expect, it } from "vitest";
import { pullIfNotPresent } from "../../src/remedies/fixes/workloads.ts";
import { mayWrite, type Safety, safetyOf } from "../../src/remedies/safety.ts";
import { questionsOf, stepsOf } from "../../src/remedies/workloads/candidates.ts";
import { oneAtATime, surgeFirst } from "../../src/remedies/workloads/disruptions.ts";
import { honorTaints, relaxAntiAffinity, unpin } from "../../src/remedies/workloads/placement.ts";
import { higherPriority, readinessProbe, shorterTolerations } from "../../src/remedies/workloads/pods.ts";
import type { Remedy } from "../../src/remedies/workloads/remedy.ts";
import { secondReplica } from "../../src/remedies/workloads/replicas.ts";
import {
  application,
  autoscaler,
  budget,
  document,
  HOSTNAME,
  ownTerms,
  type Parts,
  stepOf,
  targetOf,
  zoneSpread,
} from "../check/fixes/applications.ts";

function safetyIn(remedy: Remedy, parts: Parts, others = ""): Safety {
  const target = targetOf(application("a", parts) + others);
  const steps = stepsOf([remedy], target, { zones: ["a", "b"], knowsNodes: true });
  if ("obstacle" in steps || steps.length === 0) throw new Error("the remedy does not apply");
  return safetyOf(questionsOf(steps));
}

const args = (...words: string[]): Parts => ({ container: { args: words } });
const rolling = (rollingUpdate: object): Parts => ({ spec: { strategy: { rollingUpdate } } });
const scaledObject = (limits: object): string =>
  document("keda.sh/v1alpha1", "ScaledObject", "a", {
    scaleTargetRef: { name: "a" },
    triggers: [{ type: "cron", metadata: { start: "0 6 * * *", end: "0 20 * * *", desiredReplicas: "1" } }],
    ...limits,
  });
const RECREATE = { spec: { strategy: { type: "Recreate" } } };
const NO_PROBE = { readinessProbe: undefined };

it.each<[string, Safety, Parts, string?]>([
  ["a web server", "safe", {}],
  ["a server without a probe", "uncertain", { container: NO_PROBE }],
  ["a rollout that surges but does not wait", "uncertain", rolling({ maxUnavailable: 1 })],
  ["a scheduler that elects a leader", "uncertain", args("scheduler", "--leader-elect")],
  ["the strategy Recreate", "unsafe", RECREATE],
  ["a rollout that never surges", "unsafe", rolling({ maxSurge: 0, maxUnavailable: 1 })],
  ["a scheduler", "unsafe", args("scheduler")],
  ["a scheduler behind a weaker sign", "unsafe", { ...args("cron"), ...rolling({ maxUnavailable: 1 }) }],
  ["a program without leader election", "unsafe", args("--leader-elect=false")],
  ["a controller", "unsafe", args("controller")],
  ["an ingress controller", "uncertain", { container: { image: "ingress-nginx/controller:1" } }],
  ["a scheduler that KEDA scales to zero", "unsafe", args("scheduler"), scaledObject({})],
  ["the same with a maximum of 3", "uncertain", args("scheduler"), scaledObject({ maxReplicaCount: 3 })],
  ["a server with SQLite", "unsafe", args("--database=sqlite")],
  ["an autoscaler with a maximum of 1", "unsafe", {}, autoscaler("a", 1)],
])("a second replica of %s is %s", (_, expected, parts, others) => {
  expect(safetyIn(secondReplica, parts, others)).toBe(expected);
});

const pinned = (pod: object, container = {}): Parts => ({
  pod: { nodeSelector: { [HOSTNAME]: "n" }, ...pod },
  container,
});
const mounting = (path: string): Parts => pinned({ volumes: [{ name: "v", hostPath: { path } }] });

it.each<[string, Safety, Parts]>([
  ["nothing of its node", "uncertain", pinned({})],
  ["a file that every node has", "uncertain", mounting("/etc/localtime")],
  ["a device", "unsafe", mounting("/dev/ttyUSB0")],
  ["a licence file", "unsafe", mounting("/etc/vendor/licence")],
  ["the network of its node", "unsafe", pinned({ hostNetwork: true })],
  ["a host port", "unsafe", pinned({}, { ports: [{ containerPort: 8080, hostPort: 80 }] })],
  ["all privileges", "unsafe", pinned({}, { securityContext: { privileged: true } })],
])("unpinning a pod that uses %s is %s", (_, expected, parts) => {
  expect(safetyIn(unpin, parts)).toBe(expected);
});

const image = (name: string, more = {}): Parts => ({ container: { image: name, ...more } });
const staying = (tolerationSeconds: number): Parts => ({
  pod: { tolerations: [{ key: "node.kubernetes.io/unreachable", operator: "Exists", tolerationSeconds }] },
});
const APART = { spec: { replicas: 2 }, pod: { affinity: { podAntiAffinity: ownTerms("a", HOSTNAME) } } };
const IGNORING = { pod: { topologySpreadConstraints: [zoneSpread("a", { nodeTaintsPolicy: "Ignore" })] } };
const NO_EVICTION = budget("a", { maxUnavailable: 0 });

it.each<[string, Safety, Remedy, Parts, string?]>([
  ["IfNotPresent for a release", "uncertain", pullIfNotPresent, image("a:1", { imagePullPolicy: "Always" })],
  ["IfNotPresent for the tag latest", "unsafe", pullIfNotPresent, image("a:latest")],
  ["a surge instead of Recreate", "unsafe", surgeFirst, RECREATE],
  [
    "a surge of one of several pods",
    "uncertain",
    surgeFirst,
    { spec: { replicas: 3, ...rolling({ maxSurge: 0 }).spec } },
  ],
  ["a probe of a worker", "unsafe", readinessProbe, { container: { ...NO_PROBE, args: ["sidekiq"] } }],
  ["a toleration that was short already", "uncertain", shorterTolerations, staying(120)],
  ["a toleration that asks for an hour", "unsafe", shorterTolerations, staying(3600)],
  ["an eviction of one of several pods", "uncertain", oneAtATime, { spec: { replicas: 3 } }, NO_EVICTION],
  ["an eviction of the only pod", "unsafe", oneAtATime, {}, NO_EVICTION],
  ["Honor instead of a written Ignore", "unsafe", honorTaints, IGNORING],
  ["servers that share a node", "uncertain", relaxAntiAffinity, APART],
  ["members that share a node", "unsafe", relaxAntiAffinity, { ...APART, kind: "StatefulSet" }],
  ["a restart of a cache without a volume", "uncertain", higherPriority, image("memcached:1")],
  ["a restart of a database without a volume", "unsafe", higherPriority, image("mysql:8")],
])("%s is %s", (_, expected, remedy, parts, others) => {
  expect(safetyIn(remedy, parts, others)).toBe(expected);
});

it("IfNotPresent is given only to the containers that always pull", () => {
  const containers = [
    { name: "preloaded", image: "a:1", imagePullPolicy: "Never" },
    { name: "explicit", image: "a:1", imagePullPolicy: "Always" },
    { name: "release", image: "a:1" },
    { name: "latest", image: "a:latest" },
  ];
  expect(stepOf(pullIfNotPresent, application("a", { pod: { containers } })).edits).toMatchObject(
    [1, 3].map((index) => ({
      path: ["spec", "template", "spec", "containers", index, "imagePullPolicy"],
      value: "IfNotPresent",
    })),
  );
});

it.each([
  { safety: "safe", questions: [], files: true, patch: true },
  { safety: "uncertain", questions: [{ text: "?" }], files: false, patch: true },
  {
    safety: "unsafe",
    questions: [{ text: "?" }, { text: "?", objection: "No." }],
    files: false,
    patch: false,
  },
])(
  "a change that is $safety enters the files: $files, and a patch: $patch",
  ({ questions, files, patch }) => {
    expect([mayWrite(questions, "files"), mayWrite(questions, "patch")]).toEqual([files, patch]);
    expect([mayWrite(questions, "files", true), mayWrite(questions, "patch", true)]).toEqual([true, true]);
  },
);
