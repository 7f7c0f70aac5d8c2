/**
 * The cache returns the results of any earlier job with the same key, so an edit that keeps the key must not matter.
 * These tests edit and remove every field of an input, and list the few edits that may keep it. Nothing is simulated.
 */
import { expect, it } from "vitest";
import { parse } from "yaml";
import { isMapping } from "../../src/base/units/plain-data.ts";
import { describeCluster } from "../../src/check/cluster.ts";
import { NO_CONFIG, readCheckConfig } from "../../src/check/config.ts";
import { groupsOf } from "../../src/check/groups.ts";
import { readCheckInput } from "../../src/check/input.ts";
import { jobsOf } from "../../src/check/jobs.ts";
import { BadInput } from "../../src/experiments/input/bad-input.ts";
import { Problems } from "../../src/kube/read/problems.ts";
import { NO_FILES, withTexts } from "../../src/kube/read/texts.ts";

/** The data of each manifest by its kind, or of each file by its path. */
type Documents = Readonly<Record<string, unknown>>;

const WEB = parse(`
Deployment:
  apiVersion: apps/v1
  kind: Deployment
  metadata: { name: web, namespace: shop }
  spec:
    replicas: 3
    minReadySeconds: 5
    paused: true
    strategy: { rollingUpdate: { maxSurge: 2, maxUnavailable: 1 } }
    selector: { matchLabels: { app: web } }
    template:
      metadata: { labels: { app: web } }
      spec:
        hostNetwork: true
        terminationGracePeriodSeconds: 45
        nodeSelector: { disk: ssd }
        tolerations: [{ key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 20 }]
        topologySpreadConstraints:
          - maxSkew: 1
            topologyKey: topology.kubernetes.io/zone
            whenUnsatisfiable: DoNotSchedule
            nodeTaintsPolicy: Honor
            labelSelector: { matchLabels: { app: web } }
        volumes:
          - { name: data, persistentVolumeClaim: { claimName: files } }
          - { name: scratch, emptyDir: {} }
        containers:
          - name: server
            image: registry.example/web:1
            resources: { requests: { cpu: 250m }, limits: { example.com/gpu: 1 } }
            readinessProbe: { httpGet: { port: 8080 }, periodSeconds: 4, failureThreshold: 5 }
            startupProbe: { tcpSocket: { port: 8080 }, initialDelaySeconds: 7 }
            lifecycle: { preStop: { exec: { command: [sleep, "8"] } } }
Service:
  apiVersion: v1
  kind: Service
  metadata: { name: web, namespace: shop }
  spec:
    selector: { app: web }
    publishNotReadyAddresses: true
    trafficDistribution: PreferClose
    ports: [{ port: 80, targetPort: 8080, appProtocol: grpc }]
PodDisruptionBudget:
  apiVersion: policy/v1
  kind: PodDisruptionBudget
  metadata: { name: web, namespace: shop }
  spec: { minAvailable: 2, unhealthyPodEvictionPolicy: AlwaysAllow, selector: { matchLabels: { app: web } } }
PersistentVolumeClaim:
  apiVersion: v1
  kind: PersistentVolumeClaim
  metadata: { name: files, namespace: shop }
  spec: { accessModes: [ReadWriteMany], resources: { requests: { storage: 1Gi } } }
`);

const LEDGER = parse(`
StatefulSet:
  apiVersion: apps/v1
  kind: StatefulSet
  metadata: { name: ledger, namespace: shop }
  spec:
    replicas: 3
    selector: { matchLabels: { app: ledger } }
    template:
      metadata: { labels: { app: ledger } }
      spec:
        containers:
          - name: server
            image: registry.example/ledger
            env: [{ name: TIMEOUT_MS, value: "2000" }]
            resources: { requests: { cpu: 250m } }
Service:
  apiVersion: v1
  kind: Service
  metadata: { name: ledger, namespace: shop }
  spec: { selector: { app: ledger }, ports: [{ port: 7070 }] }
`);

const SETTINGS = parse(`
seatrial.yaml:
  apiVersion: seatrial.dev/v1alpha1
  kind: Check
  spec:
    kubernetesVersion: "1.35"
    provider: eks
    nodeUpgrades: [{ drainsAtOnce: 2, drainTimeout: 20m }]
    topology:
      regions:
        - name: eu
          zones: [{ name: a, nodePools: [{ name: nodes, count: 3, instanceType: m5.large }] }]
    controlPlane: { managed: true, scheduler: { configuration: scheduler.yaml } }
    applications:
      detect: true
      profiles: [profile.yaml]
      rules: [{ of: statefulset/shop/ledger, promotion: 4s, handover: false }]
    workload:
      nativeSidecars: false
      timings: [{ of: statefulset/shop/ledger, listen: 20s, stop: 3s }]
    connections: [{ of: service/shop/ledger, deadConnectionTimeout: 40s }]
    objectives: [{ metric: rto, atMost: 2m }]
scheduler.yaml:
  apiVersion: kubescheduler.config.k8s.io/v1
  kind: KubeSchedulerConfiguration
  podMaxBackoffSeconds: 7
profile.yaml:
  apiVersion: seatrial.dev/v1alpha1
  kind: ApplicationProfile
  metadata: { name: ledger }
  spec:
    title: Ledger
    sources: []
    workloads: [{ image: /ledger$ }]
    rule: { serves: majority, detection: 3s }
    detectionScales: [{ setting: "^TIMEOUT_MS=(\\\\d+)", default: 3000 }]
`);

it("changes the key with each field of a group, except for those that its shape leaves out", () => {
  const { changed, kept } = editsByEffect(WEB, (objects) => keysOf(objects, {}));
  expect(changed.length).toBeGreaterThan(70);
  expect(kept).toEqual([
    "change Deployment.spec.template.spec.volumes.0.name",
    "change Deployment.spec.template.spec.volumes.1.name",
    "change Deployment.spec.template.spec.containers.0.name",
    "change Deployment.spec.template.spec.containers.0.image",
    "remove Deployment.spec.template.spec.containers.0.resources.requests.cpu",
    "change Deployment.spec.template.spec.containers.0.resources.requests.cpu",
  ]);
});

it("changes the key with each field of seatrial.yaml and of the files that it refers to", () => {
  const { changed, kept } = editsByEffect(SETTINGS, (settings) => keysOf(LEDGER, settings));
  expect(changed.length).toBeGreaterThan(50);
  expect(kept).toEqual([
    // They have their default values.
    "remove seatrial.yaml.spec.controlPlane.managed",
    "remove seatrial.yaml.spec.applications.detect",
    // Objectives are compared with the results after the trials.
    "remove seatrial.yaml.spec.objectives",
    "remove seatrial.yaml.spec.objectives.0",
    "change seatrial.yaml.spec.objectives.0.atMost",
  ]);
});

it("changes the key with what a profile reads, and with the requests on known nodes", () => {
  const { changed, kept } = editsByEffect(LEDGER, (objects) => keysOf(objects, SETTINGS));
  expect(changed.length).toBeGreaterThan(15);
  expect(kept).toEqual([]);
});

/** An edit that makes the input invalid is in neither list. */
function editsByEffect(documents: Documents, keysFor: (documents: Documents) => string | undefined) {
  const before = keysFor(documents);
  expect(before).toBeDefined();
  const [changed, kept]: [string[], string[]] = [[], []];
  for (const [edit, edited] of editsOf(documents, [])) {
    // An object without an apiVersion has the usual one of its kind.
    if (/^remove \w+\.apiVersion$/.test(edit)) continue;
    const after = keysFor(edited as Documents);
    if (after !== undefined) (after === before ? kept : changed).push(edit);
  }
  return { changed, kept };
}

/** Yields a copy of the data for each value that can be changed, and for each member that can be removed. */
function* editsOf(data: unknown, path: readonly string[]): Generator<[edit: string, edited: unknown]> {
  const change = `change ${path.join(".")}`;
  if (typeof data === "boolean") yield [change, !data];
  else if (typeof data === "number") yield [change, data + 1];
  else if (typeof data === "string")
    yield [change, data.replace(/\d+(?=\D*$)|$/, (digits) => String(Number(digits) + 1))];
  else if (Array.isArray(data) || isMapping(data)) {
    const members = Object.entries(data);
    const rebuilt = (own: typeof members) =>
      Array.isArray(data) ? own.map(([, member]) => member) : Object.fromEntries(own);
    for (const [index, [key, member]] of members.entries()) {
      yield [`remove ${[...path, key].join(".")}`, rebuilt(members.toSpliced(index, 1))];
      for (const [edit, edited] of editsOf(member, [...path, key]))
        yield [edit, rebuilt(members.with(index, [key, edited]))];
    }
  }
}

/** Returns the keys of all jobs, or undefined if the input is invalid. */
function keysOf(objects: Documents, others: Documents): string | undefined {
  const from = withTexts(NO_FILES, "", [
    {
      path: "app.yaml",
      text: Object.values(objects)
        .map((one) => JSON.stringify(one))
        .join("\n---\n"),
    },
    ...Object.entries(others).map(([path, data]) => ({ path, text: JSON.stringify(data) })),
  ]);
  const config =
    "seatrial.yaml" in others ? readCheckConfig("seatrial.yaml", from, new Problems()) : NO_CONFIG;
  if (config === undefined) return undefined;
  try {
    const input = readCheckInput(["app.yaml"], from, {
      name: "test",
      settings: config.settings,
      warn: () => {},
    });
    const cluster = describeCluster(input, []);
    return jobsOf(cluster, groupsOf(cluster.model).groups, false)
      .map(({ key }) => key)
      .join("\n");
  } catch (error) {
    if (!(error instanceof BadInput)) throw error;
    return undefined;
  }
}
