/**
 * Predicts a recorded event. The scenario has the manifests of the series and switches detection on, so the product
 * must recognise the application and read its settings. Each pod runs in a zone of its own.
 */
import { assert, present } from "../../../src/base/assert.ts";
import { SECOND } from "../../../src/base/units/time.ts";
import type { ApplicationModel } from "../../../src/cluster/applications/rules/model.ts";
import { Cluster } from "../../../src/cluster/cluster.ts";
import type { ScenarioModel } from "../../../src/cluster/model/model.ts";
import { RandomStreams } from "../../../src/engine/random.ts";
import { formatProblem } from "../../../src/kube/read/problems.ts";
import { NO_FILES, withTexts } from "../../../src/kube/read/texts.ts";
import { registryWith } from "../../../src/policies/registry.ts";
import { loadScenario } from "../../../src/scenario/compile/compile.ts";
import { UnusableFile } from "../etcd/fields.ts";
import { installationOf } from "./programs.ts";
import { type EventName, losesTwo, type Series } from "./recording.ts";

/** The rate of the recorder's client. */
const WRITES_PER_SECOND = 5;
const WARM_UP_SECONDS = 120;
/** If writes never stop or never resume in this many runs, no timer decides the outcome, and no more runs follow. */
const FIRST_RUNS = 3;
const DB = "statefulset/default/db";

export interface Prediction {
  /** The figure that the recordings call `outageMs`, for each run. It is Infinity if writes do not resume. */
  readonly outageSeconds: readonly number[];
  readonly writesLost: readonly number[];
  /** The rate of the writes that one leader accepts. */
  readonly writesPerSecond: number;
}

/** The failure is not repaired. An outage that fills half of `seconds` counts as one that lasts until the repair. */
export function predict(series: Series, event: EventName, runs: number, seconds: number): Prediction {
  const objects = manifestsOf(series);
  const { shards, replication } = applicationIn(compiled(series, objects, {}), series);
  const scenario = compiled(series, objects, {
    horizon: `${WARM_UP_SECONDS + seconds}s`,
    // The first pods of a sharded application are its masters. Any other one elects its leader at random.
    applications: { detect: true, rules: shards ? [] : [{ of: DB, primaryIn: [zoneOf(0)] }] },
    data: [{ of: DB, writes: `${WRITES_PER_SECOND}/s` }],
    failures: [failureOf(event, shards?.pods, seconds)],
  });
  const outcomes = Array.from({ length: Math.min(runs, FIRST_RUNS) }, (_, run) => simulate(scenario, run));
  const hasFailover = outcomes.some(({ stopped }) => stopped > 0 && stopped <= seconds / 2);
  while (hasFailover && outcomes.length < runs) outcomes.push(simulate(scenario, outcomes.length));
  const isCut = event === "leader-cut";
  return {
    outageSeconds: outcomes.map(({ stopped, rpo }) => {
      if (stopped > seconds / 2) return Infinity;
      const untilLastLostWrite = Math.max(0, rpo - replication.lagUs / SECOND);
      if (isCut && shards !== undefined) return untilLastLostWrite;
      // MongoDB's figure ends when the new primary permits writes, and includes those that the old one accepted.
      return isCut && series.application === "mongodb" ? untilLastLostWrite + stopped : stopped;
    }),
    // The recorder restarts the members, so it loses nothing by waiting for them.
    writesLost: outcomes.map(({ stopped, lost }) => (stopped > seconds / 2 ? 0 : lost)),
    writesPerSecond: WRITES_PER_SECOND / (shards?.pods.length ?? 1),
  };
}

export function manifestsOf({ program, settings, version }: Series): object[] {
  const { pods, args, env = {}, file = [], sidecar } = installationOf(program, settings);
  const labels = { app: "db" };
  const image = `${program.image}:${/\d+(\.\d+)+/.exec(version)?.[0] ?? "latest"}`;
  const container = {
    name: "db",
    image,
    args,
    env: Object.entries(env).map(([name, value]) => ({ name, value: String(value) })),
    resources: { requests: { cpu: "1", memory: "1Gi" } },
    volumeMounts: [{ name: "config", mountPath: "/config" }],
  };
  const apart = { topologyKey: "topology.kubernetes.io/zone", labelSelector: { matchLabels: labels } };
  const pod = {
    affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [apart] } },
    containers: [container, ...(sidecar === undefined ? [] : [{ name: sidecar, image }])],
    volumes: [{ name: "config", configMap: { name: "db" } }],
  };
  const spec = {
    replicas: pods,
    serviceName: "db",
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: pod },
  };
  const metadata = { name: "db" };
  return [
    { apiVersion: "apps/v1", kind: "StatefulSet", metadata, spec },
    { apiVersion: "v1", kind: "ConfigMap", metadata, data: { config: file.join("\n") } },
  ];
}

function zoneOf(ordinal: number): string {
  return `zone-${ordinal}`;
}

function compiled({ program, settings }: Series, objects: readonly object[], more: object): ScenarioModel {
  const { pods } = installationOf(program, settings);
  // The scheduler prefers the largest free node, so each pod gets the zone of its ordinal.
  const zones = Array.from({ length: pods }, (_, ordinal) => {
    const size = pods + 1 - ordinal;
    const allocatable = { cpu: `${size}`, memory: `${size}Gi` };
    return { name: zoneOf(ordinal), nodePools: [{ name: "db", count: 1, allocatable }] };
  });
  const spec = {
    warmUp: `${WARM_UP_SECONDS}s`,
    horizon: `${2 * WARM_UP_SECONDS}s`,
    topology: { sites: [{ name: "site", centres: zones }] },
    controlPlane: { managed: true },
    workload: { objects },
    applications: { detect: true },
    ...more,
  };
  const document = { apiVersion: "seatrial.dev/v1alpha1", kind: "Scenario", metadata: { name: "db" }, spec };
  const files = withTexts(NO_FILES, "", [{ path: "scenario.yaml", text: JSON.stringify(document) }]);
  const loaded = loadScenario("scenario.yaml", files);
  if (loaded.compiled === undefined) throw new UnusableFile(loaded.problems.list().map(formatProblem));
  return loaded.compiled;
}

function applicationIn({ model }: ScenarioModel, { application, variant }: Series): ApplicationModel {
  const found = model.applications?.find(({ profile }) => profile === application);
  if (found === undefined)
    throw new UnusableFile([`${variant}: expected settings that describe a cluster of ${application}`]);
  return found;
}

function failureOf(event: EventName, shards: readonly (readonly string[])[] | undefined, seconds: number) {
  const replicas = shards?.flatMap((pods) => pods.slice(1)) ?? [];
  const followers = replicas.length > 0 ? replicas : ["db-1", "db-2"];
  const candidates = event.includes("leader") ? ["db-0", "db-1"] : followers;
  const kind = event.endsWith("kill")
    ? "crash"
    : event.endsWith("sigterm")
      ? "drain"
      : event.endsWith("cut")
        ? "isolate"
        : "power";
  const all = candidates
    .slice(0, losesTwo(event) ? 2 : 1)
    .map((pod) => ({ [kind === "crash" ? "containersOf" : "nodeOf"]: `pod/default/${pod}` }));
  return { name: "event", kind, at: `${WARM_UP_SECONDS}s`, for: `${seconds}s`, scope: { all } };
}

function simulate({ model, policies }: ScenarioModel, run: number) {
  const policy = present(policies[0], "a scenario has a policy");
  const cluster = new Cluster(model, policy, registryWith(), new RandomStreams(`failovers/${run}`), {});
  cluster.start();
  cluster.sim.run(model.horizonUs);
  const first = cluster.store.pods.find(({ name }) => name === "db-0");
  assert(model.topology.nodes[first?.node ?? -1]?.centre === 0, "the first pod ran in the leader's zone");
  const { metrics } = cluster.results(run);
  const value = (name: string): number =>
    present(
      metrics.find(({ metric, of }) => metric === name && of === DB),
      `${name} is reported`,
    ).value;
  return { stopped: value("writesStopped"), rpo: value("rpo"), lost: value("writesLost") };
}
