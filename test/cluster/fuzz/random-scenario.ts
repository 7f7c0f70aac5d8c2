/**
 * Generates scenarios with small random clusters and random failures for the fuzzer. The seed alone
 * determines the scenario.
 */

import { present } from "../../../src/base/assert.ts";
import {
  FAILURE_KIND_NAMES,
  FAILURE_KINDS,
  type FailureKindName,
} from "../../../src/base/failures/failure-kinds.ts";
import type { FailureParameters } from "../../../src/base/failures/fault-injector.ts";
import type { FailureScope } from "../../../src/base/failures/targets.ts";
import type { FailureModel } from "../../../src/cluster/model/failures.ts";
import type { ScenarioModel } from "../../../src/cluster/model/model.ts";
import { RandomStreams } from "../../../src/engine/random.ts";
import { compiledOf } from "../scenarios.ts";
import { randomRequestPath } from "./random-request-path.ts";

/** All failures are repaired by this time. The rest of the run is for recovery. */
const FAILURES_END_MINUTES = 8;
const HORIZON_MINUTES = 14;

/**
 * The failure scopes (what a failure hits, such as a node or a rack) that {@link randomScenario} can generate.
 */
const GENERATED_SCOPES: readonly FailureScope[] = [
  "node",
  "rack",
  "centre",
  "site",
  "link",
  "between",
  "etcdMember",
  "apiServer",
  "controllerManager",
  "scheduler",
];

/**
 * For each failure kind, the scopes (such as a node or a rack) in which the fuzzer injects it. An unlisted
 * kind uses the first of its scopes that is in `GENERATED_SCOPES`, so a new kind is fuzzed without an edit
 * here. Reordering the entries changes the scenario that each seed generates.
 */
const CHOSEN_SCOPES: Partial<Record<FailureKindName, readonly FailureScope[]>> = {
  power: ["node", "rack", "centre", "site"],
  isolate: ["node", "rack", "centre", "site"],
  linkDown: ["link", "between"],
  slow: ["between"],
  crash: ["etcdMember", "apiServer", "controllerManager", "scheduler"],
  terminate: ["scheduler"],
  pause: ["etcdMember", "apiServer", "controllerManager", "scheduler"],
  apiUnreachable: ["node", "centre"],
  // `randomScenario` adds certificate failures separately, using their own random stream.
  certificate: [],
  // These scenarios make no call to the provider.
  provider: [],
  // They have no store either.
  dataDamage: [],
};

/** The pairs of failure kind and scope from which the fuzzer picks, such as "power/node". */
export const FUZZED_FAILURES = [
  ...new Set([...(Object.keys(CHOSEN_SCOPES) as FailureKindName[]), ...FAILURE_KIND_NAMES]),
].flatMap((kind) => {
  const scopes = CHOSEN_SCOPES[kind] ?? [
    present(
      FAILURE_KINDS[kind].scopes.find((scope) => GENERATED_SCOPES.includes(scope)),
      `the fuzzer can generate a scope for ${kind}`,
    ),
  ];
  return scopes.map((scope) => `${kind}/${scope}`);
});

/**
 * The "kind/scope" name of a slow etcd disk. `randomScenario` adds this failure to some runs, using its own
 * random stream.
 */
export const SLOW_DISK = "slow/etcdMember";
const CERTIFICATE_PROBABILITY = 0.25;
const SLOW_DISK_PROBABILITY = 0.3;

/** The init containers that the fuzzer adds to most workloads in about half of the runs. */
const INIT_CONTAINERS =
  "initContainers: [{ name: fetch, image: fetch }, { name: proxy, image: proxy, restartPolicy: Always }]";

/**
 * Returns the "kind/scope" name of a compiled failure, such as "power/node", in the format of {@link
 * FUZZED_FAILURES}.
 */
export function kindOf(failure: FailureModel): string {
  const [first] = failure.targets;
  if (first?.kind === "podsOf") return `crash/${first.workload.endsWith("/coredns") ? "dns" : first.what}`;
  const target = first?.kind ?? "none";
  return `${failure.kind}/${target === "link" && failure.targets.length > 1 ? "between" : target}`;
}

export function randomScenario(seed: number): ScenarioModel {
  const random = new RandomStreams("swarm").stream(String(seed));
  const pick = <T>(values: readonly T[]): T => values[random.below(values.length)] as T;
  const centres = ["alpha", "beta", "gamma"];
  const nodesPerCentre = 1 + random.below(3);
  const cpus = pick([2, 4, 8]);
  const members = pick([
    { alpha: 1, beta: 1, gamma: 1 },
    { alpha: 2, beta: 2, gamma: 1 },
    { alpha: 3 },
    { alpha: 1 },
  ]);
  const apiServers = pick([{ alpha: 1, beta: 1, gamma: 1 }, { alpha: 2, beta: 1 }, { alpha: 1 }]);
  const instances = pick([["alpha", "beta"], ["alpha"], ["gamma", "alpha", "beta"]]);
  const memberNames = Object.entries(members).flatMap(([centre, count]) =>
    Array.from({ length: count }, (_, i) => `etcd-${centre}-${i}`),
  );
  const serverNames = Object.entries(apiServers).flatMap(([centre, count]) =>
    Array.from({ length: count }, (_, i) => `kube-apiserver-${centre}-${i}`),
  );
  const failures = Array.from({ length: 3 + random.below(4) }, () => {
    const [kind = "", target = ""] = pick(FUZZED_FAILURES).split("/");
    const centre = pick(centres);
    const other = pick(centres.filter((name) => name !== centre));
    const scopes: Readonly<Record<string, string>> = {
      node: `node: ${centre}-web-${random.below(nodesPerCentre)}`,
      rack: `rack: ${centre}-r1`,
      centre: `centre: ${centre}`,
      site: `site: ${pick(["metro", "away"])}`,
      link: `link: { from: ${centre}, to: ${other} }`,
      between: `between: [${centre}, ${other}]`,
      etcdMember: `etcdMember: ${pick(memberNames)}`,
      apiServer: `apiServer: ${pick(serverNames)}`,
      controllerManager: `controllerManager: ${pick(instances)}`,
      scheduler: `scheduler: ${pick(instances)}`,
    };
    const at = 60 + random.below(240);
    const length = 5 + random.below(60 * FAILURES_END_MINUTES - at - 5);
    const groups: Record<keyof FailureParameters, () => string> = {
      slow: () => `, latency: ${1 + random.below(20)}, loss: 0.${random.below(6)}`,
      clock: () => `, back: ${1 + random.below(300)}s`,
      provider: () => "",
      damage: () => "",
      spot: () => `, notice: ${1 + random.below(120)}s`,
    };
    const group = FAILURE_KINDS[kind as FailureKindName].parameters;
    const parameters = group === undefined ? "" : groups[group]();
    return `    - { kind: ${kind}, scope: { ${scopes[target]} }, at: ${at}s, for: ${length}s${parameters} }`;
  });
  const diskRandom = new RandomStreams("swarm-disks").stream(String(seed));
  if (diskRandom.uniform() < SLOW_DISK_PROBABILITY) {
    const member = memberNames[diskRandom.below(memberNames.length)];
    const times = 10 ** (1 + diskRandom.below(4));
    failures.push(
      `    - { kind: slow, scope: { etcdMember: ${member} }, latency: ${times}, at: ${60 + diskRandom.below(240)}s, for: ${5 + diskRandom.below(175)}s }`,
    );
  }
  const certificates = new RandomStreams("swarm-certificates").stream(String(seed));
  if (certificates.uniform() < CERTIFICATE_PROBABILITY) {
    const scope = [
      `eachEtcdMember: true`,
      `eachApiServer: true`,
      `controllerManager: ${instances[0]}`,
      `scheduler: ${instances[0]}`,
      `rack: alpha-r1`,
    ][certificates.below(5)];
    failures.push(
      `    - { kind: certificate, scope: { ${scope} }, at: ${30 + certificates.below(150)}s, for: ${5 + certificates.below(290)}s }`,
    );
  }
  const requestPath = randomRequestPath(seed);
  failures.push(...requestPath.failures);
  const toleration = pick([5, 30]);
  const initContainers =
    new RandomStreams("swarm-steps").stream(String(seed)).uniform() < 0.5 ? INIT_CONTAINERS : "";
  const etcdVersion =
    new RandomStreams("swarm-etcd-version").stream(String(seed)).uniform() < 0.5 ? "3.5" : "3.6";
  const actors = [pick(ACTORS), pick(ACTORS)].map(
    (action, index) =>
      `    - { name: person-${index}, ${action(`${pick(centres)}-web-${random.below(nodesPerCentre)}`)} }`,
  );
  return compiledOf(
    `
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: swarm-${seed} }
spec:
  seed: "swarm-${seed}"
  replications: 1
  warmUp: 30s
  horizon: ${HORIZON_MINUTES}m
  topology:
    sites:
      - name: metro
        centres:
${["alpha", "beta"].map((name) => pool(name, nodesPerCentre, cpus)).join("\n")}
      - name: away
        centres:
${pool("gamma", nodesPerCentre, cpus)}
    links:
      - { between: [alpha, beta], oneWay: { logNormal: { median: 1ms, p99: 3ms } }, loss: ${pick(["0", "0.001"])} }
  controlPlane:
    etcd: { version: ${etcdVersion}, members: ${JSON.stringify(members)}, tickPhase: ${pick(["synchronized", "random"])}, preVote: ${pick(["true", "false"])} }
    apiServers: ${JSON.stringify(apiServers)}
    controllerManager: { instances: ${JSON.stringify(instances)}, nodeMonitorGracePeriod: ${pick(["20s", "50s"])} }
    scheduler: { instances: ${JSON.stringify(instances)} }
${requestPath.network}  kubelet: { shutdownGracePeriod: ${pick(["0s", "20s"])} }
  workload:
    manifests: [objects.yaml]
    arrivals:
      - { name: batch, job: batch.yaml, process: { poisson: ${2 + random.below(8)}/min }, duration: { exponential: { mean: 40s } }, end: ${FAILURES_END_MINUTES}m }
    traffic: [{ service: shop/web, from: { metro: 50/s, away: 10/s } }]
    rollouts: [{ at: ${120 + random.below(120)}s, deployment: shop/web, change: ${pick(["template", "{ replicas: 5 }", "{ replicas: 1 }"])} }]
${requestPath.calls}  failures:
${failures.join("\n")}
  actors:
${actors.join("\n")}
`,
    {
      "objects.yaml":
        objects(1 + random.below(2 * nodesPerCentre), cpus, toleration, initContainers) + requestPath.objects,
      "batch.yaml": batch(initContainers),
    },
  );
}

/**
 * Manual actions (such as cordoning a node) that the fuzzer runs alongside the failures. None of them
 * prevents the cluster from recovering.
 */
const ACTORS: readonly ((node: string) => string)[] = [
  (node) => `at: 150s, do: [{ cordon: { node: ${node} } }, { wait: 60s }, { uncordon: { node: ${node} } }]`,
  () => "when: { podTerminatingFor: 60s }, do: [{ deletePods: { force: true } }]",
  () => "at: 200s, do: [{ scale: { of: deployment/shop/web, replicas: 3 } }]",
  () => "at: 130s, do: [{ deletePods: { of: statefulset/shop/db } }]",
];

function pool(name: string, count: number, cpus: number): string {
  return `          - { name: ${name}, racks: 1, nodePools: [{ name: web, count: ${count}, allocatable: { cpu: "${cpus}", memory: 8Gi, pods: 12 } }] }`;
}

function objects(replicas: number, cpus: number, toleration: number, initContainers: string): string {
  const tolerations = ["not-ready", "unreachable"]
    .map(
      (key) =>
        `{ key: node.kubernetes.io/${key}, operator: Exists, effect: NoExecute, tolerationSeconds: ${toleration} }`,
    )
    .join(", ");
  return `
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: { name: block }
provisioner: ebs.csi.aws.com
volumeBindingMode: WaitForFirstConsumer
---
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata: { name: high }
value: 1000
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: web, namespace: shop }
spec:
  replicas: ${replicas}
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec:
      priorityClassName: high
      tolerations: [${tolerations}]
      terminationGracePeriodSeconds: 5
      ${initContainers}
      containers: [{ name: web, image: web, resources: { requests: { cpu: ${cpus * 300}m, memory: 256Mi } } }]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: db, namespace: shop }
spec:
  replicas: 2
  serviceName: db
  selector: { matchLabels: { app: db } }
  template:
    metadata: { labels: { app: db } }
    spec:
      tolerations: [${tolerations}]
      ${initContainers}
      containers: [{ name: db, image: db, volumeMounts: [{ name: data, mountPath: /data }], resources: { requests: { cpu: 100m, memory: 256Mi } } }]
  volumeClaimTemplates:
    - { metadata: { name: data }, spec: { accessModes: [ReadWriteOnce], storageClassName: block, resources: { requests: { storage: 1Gi } } } }
---
apiVersion: apps/v1
kind: DaemonSet
metadata: { name: agent, namespace: shop }
spec:
  selector: { matchLabels: { app: agent } }
  template:
    metadata: { labels: { app: agent } }
    spec:
      containers: [{ name: agent, image: agent, ports: [{ containerPort: 9100, hostPort: 9100 }], resources: { requests: { cpu: 50m, memory: 64Mi } } }]
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: edge, namespace: shop }
spec:
  replicas: 2
  selector: { matchLabels: { app: edge } }
  template:
    metadata: { labels: { app: edge }, annotations: { seatrial.dev/duration: 20s } }
    spec:
      tolerations: [${tolerations}]
      terminationGracePeriodSeconds: 5
      ${initContainers}
      containers: [{ name: edge, image: edge, ports: [{ containerPort: 80, hostPort: 8080 }], resources: { requests: { cpu: 20m, memory: 16Mi } } }]
---
apiVersion: v1
kind: Service
metadata: { name: web, namespace: shop }
spec: { selector: { app: web }, ports: [{ port: 80 }] }
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: { name: guard }
webhooks:
  - name: guard.example.com
    clientConfig: { service: { namespace: shop, name: web } }
    rules: [{ operations: [CREATE], apiGroups: [""], apiVersions: [v1], resources: [pods] }]
    objectSelector: { matchLabels: { app: edge } }
    timeoutSeconds: 5
    sideEffects: None
    admissionReviewVersions: [v1]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: web, namespace: shop }
spec: { minAvailable: 1, selector: { matchLabels: { app: web } } }
`;
}

const batch = (initContainers: string): string => `
apiVersion: batch/v1
kind: Job
metadata: { name: batch, namespace: shop }
spec:
  template:
    spec:
      restartPolicy: Never
      ${initContainers}
      containers: [{ name: batch, image: batch, resources: { requests: { cpu: 500m, memory: 256Mi } } }]
`;
