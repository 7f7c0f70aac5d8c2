/** Small designs whose flaw is one setting. Each takes that setting, so that it gives the sound design too. */
import * as store from "./store-designs.ts";
import { pool, scenarioOf, selector, WEB, workload } from "./workload-scenarios.ts";

type Fields = Record<string, unknown>;

const object = (apiVersion: string, kind: string, name: string, spec: object) => ({
  apiVersion,
  kind,
  metadata: { name },
  spec,
});
const zoneLost = (zone: string) => [{ kind: "power", scope: { zone }, at: "3m" }];
const fullCapacity = [{ metric: "fullCapacity", of: WEB, atMost: "15m", over: "worst" }];
const availability = [{ metric: "availability", of: "service/default/web", atLeast: "99%" }];

/** Each zone may grow from one node of 4 cores and 16Gi to two, and each pod of web needs a node of its own. */
export function autoscaled(args: readonly string[], nodes: Fields = {}): string {
  const container = { image: "registry.k8s.io/autoscaling/cluster-autoscaler:v1.34.0", args };
  const assumptions = [{ text: "the provider has machines", accepts: "launchedNodes" }];
  const pools = [pool("w", 1, { min: 1, max: 2 })];
  return scenarioOf({
    objects: [workload("web", 3, { cpu: "3" }), workload("scaler", 3, { cpu: "100m", container })],
    zones: { a: pools, b: pools, c: pools },
    spec: {
      horizon: "25m",
      autoscaling: { nodes },
      assumptions,
      failures: zoneLost("a"),
      objectives: fullCapacity,
    },
  });
}

/** The Service web selects `app: web`. Its Deployment also has the labels of `own`, and the StatefulSet indexer those of `other`. */
export function sharedLabel(own: Fields, other: Fields, indexer: Fields = {}): string {
  const labelled = (name: string, kind: string, matchLabels: Fields, container: Fields) =>
    object("apps/v1", kind, name, {
      replicas: 2,
      ...(kind === "StatefulSet" && { serviceName: name }),
      selector: { matchLabels },
      template: {
        metadata: { labels: matchLabels },
        spec: { containers: [{ name, image: name, ...container }] },
      },
    });
  const ports = [
    { name: "http", port: 80 },
    { name: "metrics", port: 9090 },
  ];
  return scenarioOf({
    objects: [
      labelled("web", "Deployment", { app: "web", ...own }, { ports: [{ containerPort: 80 }] }),
      labelled("indexer", "StatefulSet", other, indexer),
      object("v1", "Service", "front", { selector: { app: "web" }, ports }),
    ],
    workload: { traffic: [{ service: "default/front", from: { eu: "20/s" } }] },
    spec: { objectives: [{ ...availability[0], of: "service/default/front" }] },
  });
}

export const COREDNS = "deployment/kube-system/coredns";

/** An ingress policy of the DNS server admits these ports from every namespace, after its `earlier` rules. */
export function guardedDns(ports: readonly object[], earlier: readonly object[] = []): string {
  const inSystem = (manifest: object, name: string) => ({
    ...manifest,
    metadata: { name, namespace: "kube-system" },
  });
  const dnsPorts = ["UDP", "TCP"].map((protocol) => ({ name: protocol.toLowerCase(), port: 53, protocol }));
  const ingress = [...earlier, { from: [{ namespaceSelector: {} }], ports }];
  return scenarioOf({
    objects: [
      workload("web", 2),
      workload("api", 2),
      object("v1", "Service", "api", { selector: { app: "api" }, ports: [{ port: 80 }] }),
      inSystem(workload("coredns", 2), "coredns"),
      inSystem(object("v1", "Service", "", { selector: { app: "coredns" }, ports: dnsPorts }), "kube-dns"),
      inSystem(
        object("networking.k8s.io/v1", "NetworkPolicy", "", { podSelector: selector("coredns"), ingress }),
        "dns",
      ),
    ],
    workload: { calls: [{ from: WEB, to: "default/api" }] },
    spec: { network: { container: { plugin: "calico" } }, objectives: availability },
  });
}

/** The registry is lost with zone a, and an init container of web has this image. */
export function initImage(image: string, container: Fields = { image: "web:1" }): string {
  return scenarioOf({
    objects: [
      workload("web", 3, {
        container,
        pod: { initContainers: [{ name: "setup", image }] },
      }),
    ],
    spec: {
      horizon: "25m",
      kubelet: { registry: "a", imagePull: "20s", prePulledImages: true },
      failures: zoneLost("a"),
      objectives: fullCapacity,
    },
  });
}

/** A rollout restarts every member. */
export function openBao(seal: string): string {
  const container = store.container(
    "openbao/openbao:2.4",
    { BAO_LOCAL_CONFIG: `storage "raft" { path = "/data" }\n${seal}` },
    {
      readinessProbe: { tcpSocket: { port: 8200 } },
      lifecycle: { preStop: { sleep: { seconds: 5 } } },
    },
  );
  return store.scenario(store.statefulSet(3, [container]), {
    workload: { rollouts: [{ at: "1m", statefulSet: "shop/db", change: "template" }] },
    objectives: [{ metric: "availability", of: "service/shop/db", atLeast: "95%" }],
  });
}

/** The runbook that `init --sites` writes for a store with one pod. */
function restoreAfter(location: string, successor: string, scope: Fields): Fields {
  const of = store.DB;
  return {
    name: `recover-${location}`,
    when: { unreachable: { location, unless: successor, for: "0s" } },
    after: "5m",
    do: [
      { fence: { of, in: location }, duration: "1m" },
      { cordon: scope },
      { deletePods: { of, in: location, force: true, claims: true } },
      { restoreData: { of, in: successor } },
      { waitUntil: { reachable: location } },
      { uncordon: scope },
    ],
  };
}

/** The site eu has the centres a and b, and us has far. Each runbook restores the store from its backup. */
export function restoredStore(objects: readonly Fields[], spec: Fields = {}): string {
  const centres = (...names: readonly string[]) => names.map((name) => ({ name, nodePools: [pool("w", 1)] }));
  return store.scenario(objects, {
    topology: {
      sites: [
        { name: "eu", centres: centres("a", "b") },
        { name: "us", centres: centres("far") },
      ],
    },
    data: [{ of: store.DB, writes: "10/s", backup: { every: "1h", restore: "10m", in: "us" } }],
    actors: [restoreAfter("eu", "us", { site: "eu" }), restoreAfter("a", "b", { centre: "a" })],
    ...store.lost({ centre: "a" }),
    ...spec,
  });
}

/** Only a rule says what the pods run, as for a row of a table of services. */
export function statedStore(profile: string, replicas = 1): string {
  return restoredStore(store.statefulSet(replicas, [store.container("example/service:1")]), {
    applications: { rules: [{ of: store.DB, profile }] },
  });
}
