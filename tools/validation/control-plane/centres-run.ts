/**
 * A control plane over several centres, one of which was cut off for a while (family `three-centres`): read from its
 * file, rebuilt as a scenario, and simulated. Times of the file are milliseconds since the cut.
 */

import { MILLISECOND } from "../../../src/base/units/time.js";
import { Cluster } from "../../../src/cluster/cluster.js";
import { RandomStreams } from "../../../src/engine/random.js";
import { registryWith } from "../../../src/policies/registry.js";
import { flagFields, schedulerFields } from "./flags.js";
import { type PassRhythm, passRhythm } from "./passes.js";
import { compileRecorded, MACHINE, nodeObject, type Rebuilt } from "./rebuild.js";
import {
  fieldsOf,
  flagsOf,
  numberOf,
  rowsOf,
  type TimelineRow,
  textOf,
  UnusableRecording,
} from "./recording.js";
import { processRows } from "./script.js";
import { pinPasses } from "./timeline.js";
import { everyRow } from "./watcher.js";
import { type InitialPod, ownedWorkloads } from "./workload-objects.js";

/** The simulated cluster runs for so long before the cut: its leaders are chosen, its heartbeats in their rhythm. */
const BEFORE_MS = 90_000;
/** Leases are renewed 10.0 to 10.4 s apart. */
const RENEW_MS = 10_000;

export interface NodeBefore {
  readonly name: string;
  readonly lastRenewMs: number;
  readonly lastStatusMs: number;
  readonly pods: readonly string[];
}

export interface CentresRecording {
  readonly name: string;
  readonly centres: readonly string[];
  /** The one that was cut off. */
  readonly lost: string;
  /** Whose API server was watched. */
  readonly observer: string;
  readonly healMs: number;
  readonly endMs: number;
  /** Between two centres, as `A-B`. */
  readonly oneWayMs: ReadonlyMap<string, number>;
  readonly instances: {
    readonly controllerManager: readonly string[];
    readonly scheduler: readonly string[];
  };
  readonly etcdMembers: readonly string[];
  readonly apiServers: readonly string[];
  readonly etcdLeader: string;
  readonly controllerManagerFlags: ReadonlyMap<string, string>;
  readonly schedulerFlags: ReadonlyMap<string, string>;
  readonly tolerationSeconds: number;
  readonly startDelayMs: number;
  readonly terminationMs: number;
  readonly restartMs: number;
  readonly nodes: readonly NodeBefore[];
  /** New leaders of etcd, and the first write answered in the observer's centre. */
  readonly newEtcdLeadersMs: readonly number[];
  readonly firstWriteMs: number | undefined;
  /** The first write that was begun in the lost centre after the heal, and answered. */
  readonly backMs: number | undefined;
  readonly timeline: readonly TimelineRow[];
}

export function readCentres(data: unknown): CentresRecording {
  const file = fieldsOf(data, "the file");
  const parameters = fieldsOf(file.parameters, "parameters");
  const kubelet = fieldsOf(file.fake_kubelet, "fake_kubelet");
  const before = fieldsOf(file.before, "before");
  const timeline = rowsOf(file.timeline);
  const observer = textOf(file.observer, "observer");
  const write = probesOf(file, observer);
  refuseDeeds(timeline);
  const leaders = fieldsOf(file.etcd_raft, "etcd_raft").new_leaders;
  const deployment = fieldsOf(parameters.deployment, "parameters.deployment");
  return {
    name: textOf(file.case, "case"),
    centres: listOf(file.etcd_members, "etcd_members"),
    lost: textOf(parameters.centre, "parameters.centre"),
    observer,
    healMs: numberOf(file.heal_ms, "heal_ms"),
    endMs:
      numberOf(file.heal_ms, "heal_ms") +
      numberOf(parameters.watched_after_heal_ms, "parameters.watched_after_heal_ms"),
    oneWayMs: new Map(
      Object.entries(fieldsOf(parameters.one_way_ms, "parameters.one_way_ms")).map(([line, ms]) => [
        line,
        numberOf(ms, `parameters.one_way_ms.${line}`),
      ]),
    ),
    instances: {
      controllerManager: listOf(file.kcm_instances, "kcm_instances"),
      scheduler: listOf(file.scheduler_instances, "scheduler_instances"),
    },
    etcdMembers: listOf(file.etcd_members, "etcd_members"),
    apiServers: listOf(file.apiservers, "apiservers"),
    etcdLeader: textOf(before.etcd_leader, "before.etcd_leader"),
    controllerManagerFlags: flagsOf(file.kcm_flags),
    schedulerFlags: flagsOf(file.scheduler_flags),
    tolerationSeconds: numberOf(deployment.toleration_s, "parameters.deployment.toleration_s"),
    startDelayMs: numberOf(kubelet.start_delay_ms, "fake_kubelet.start_delay_ms"),
    terminationMs: numberOf(kubelet.termination_ms, "fake_kubelet.termination_ms"),
    restartMs: numberOf(file.supervisor_restart_ms, "supervisor_restart_ms"),
    nodes: Object.entries(fieldsOf(before.nodes, "before.nodes")).map(([name, node]) =>
      nodeBefore(name, node),
    ),
    newEtcdLeadersMs: Array.isArray(leaders)
      ? leaders.map((row: unknown) => numberOf((row as unknown[])[0], "etcd_raft.new_leaders"))
      : [],
    firstWriteMs: typeof write.first_answer_after_cut === "number" ? write.first_answer_after_cut : undefined,
    backMs: firstOkMs(
      probesOf(file, textOf(parameters.centre, "parameters.centre")),
      numberOf(file.heal_ms, "heal_ms"),
    ),
    timeline,
  };
}

/** One cut of all lines, and its end, is what is simulated. */
function refuseDeeds(timeline: readonly TimelineRow[]): void {
  for (const { kind, what } of timeline) {
    if (kind === "inj" && !/cut off|healed/.test(what))
      throw new UnusableRecording(`not yet compared: ${what}`);
  }
}

type Fields = Readonly<Record<string, unknown>>;

/** Write probes against the API server of a centre. */
function probesOf(file: Fields, centre: string): Fields {
  return fieldsOf(fieldsOf(fieldsOf(file.api, "api")[centre], `api.${centre}`).write, `api.${centre}.write`);
}

function firstOkMs({ first_ok_after_heal: first }: Fields, healMs: number): number | undefined {
  if (first === null || first === undefined) return undefined;
  const { started, took } = fieldsOf(first, "first_ok_after_heal");
  return (
    healMs + numberOf(started, "first_ok_after_heal.started") + numberOf(took, "first_ok_after_heal.took")
  );
}

function nodeBefore(name: string, data: unknown): NodeBefore {
  const node = fieldsOf(data, `before.nodes.${name}`);
  return {
    name,
    lastRenewMs: numberOf(node.last_renew, `last_renew of ${name}`),
    lastStatusMs: numberOf(node.last_status, `last_status of ${name}`),
    pods: listOf(node.pods, `pods of ${name}`),
  };
}

function listOf(data: unknown, what: string): string[] {
  if (!Array.isArray(data)) throw new UnusableRecording(`expected ${what} to be a list`);
  return data.map((item: unknown) => textOf(item, what));
}

export function rebuildCentres(recording: CentresRecording, seed: string): Rebuilt {
  return compileRecorded(scenarioOf(recording, seed));
}

function scenarioOf(recording: CentresRecording, seed: string): object {
  const { lost, healMs, endMs, restartMs, instances, etcdLeader } = recording;
  // The first listed member leads at the start.
  const members = [etcdLeader, ...recording.etcdMembers.filter((centre) => centre !== etcdLeader)];
  return {
    apiVersion: "seatrial.dev/v1alpha1",
    kind: "Scenario",
    metadata: { name: recording.name },
    spec: {
      seed,
      horizon: `${Math.ceil(BEFORE_MS + endMs)}ms`,
      topology: {
        latency: { withinCentre: "10us", sameSite: "10us", otherSite: "10us" },
        links: [...recording.oneWayMs].map(([line, ms]) => ({
          between: line.split("-").map(zoneOf),
          oneWay: `${ms}ms`,
        })),
      },
      workload: {
        objects: [...recording.nodes.map(({ name }) => nodeObject(name)), ...workloads(recording)],
      },
      controlPlane: {
        etcd: { members: counts(members), fsync: MACHINE.fsync },
        apiServers: counts(recording.apiServers),
        // Everybody in a centre talks to its own API server, and that to its own etcd member.
        apiServer: {
          request: MACHINE.request,
          watch: MACHINE.watch,
          etcdMembers: "ownCentre",
          clients: "ownCentre",
        },
        controllerManager: {
          instances: instances.controllerManager.map(zoneOf),
          restart: `${restartMs}ms`,
          ...flagFields(recording),
        },
        scheduler: {
          instances: instances.scheduler.map(zoneOf),
          restart: `${restartMs}ms`,
          ...schedulerFields(recording.schedulerFlags),
        },
      },
      kubelet: {
        sandbox: "0s",
        imagePull: "0s",
        container: `${recording.startDelayMs}ms`,
        relist: "0s",
        readiness: "0s",
        termination: `${recording.terminationMs}ms`,
        boot: "0s",
      },
      failures: [
        { kind: "isolate", scope: { centre: zoneOf(lost) }, at: `${BEFORE_MS}ms`, for: `${healMs}ms` },
      ],
    },
  };
}

/** Centres have capital names, their zones and nodes small ones. */
export function zoneOf(centre: string): string {
  return centre.toLowerCase();
}

function counts(centres: readonly string[]): Record<string, number> {
  const counted: Record<string, number> = {};
  for (const centre of centres) counted[zoneOf(centre)] = (counted[zoneOf(centre)] ?? 0) + 1;
  return counted;
}

function workloads({ nodes, tolerationSeconds }: CentresRecording): object[] {
  const pods = nodes.flatMap(({ name: node, pods: names }) =>
    names.map((name): InitialPod => ({ name, node, owner: name.slice(0, name.lastIndexOf("-")) })),
  );
  const replicas = pods.filter(({ name }) => name.startsWith("web-")).length;
  return ownedWorkloads(pods, { replicas, tolerationSeconds });
}

/** When the controller began its passes, in ms of the simulated run; undefined: another one took over. */
function rhythmOf({ timeline, endMs, nodes }: CentresRecording, periodMs: number): PassRhythm | undefined {
  if (timeline.some(({ kind, name }) => kind === "leader" && name === "kube-controller-manager"))
    return undefined;
  const moved = timeline.map((row) => ({ ...row, ms: row.ms + BEFORE_MS }));
  return passRhythm({ timeline: moved, endMs: endMs + BEFORE_MS }, periodMs, nodes.length);
}

/** What was seen of one run, in ms since the cut. */
export interface CentresRun {
  readonly rows: readonly TimelineRow[];
  readonly newEtcdLeadersMs: readonly number[];
  readonly firstWriteMs: number | undefined;
  /** When the lost centre can write again. */
  readonly backMs: number | undefined;
}

export function simulateCentres(
  recording: CentresRecording,
  { model, policy }: Rebuilt,
  replication: number,
): CentresRun {
  const streams = new RandomStreams(`${model.seed}/${replication}`);
  const cluster = new Cluster(model, policy, registryWith(), streams, { events: true });
  const ids = new Map(model.topology.nodes.map((node) => [node.name, node.id]));
  const silentUntilUs = BEFORE_MS * MILLISECOND;
  for (const { name, lastRenewMs, lastStatusMs } of recording.nodes) {
    const node = ids.get(name);
    if (node === undefined || !name.startsWith(`${zoneOf(recording.lost)}-`)) continue;
    // One that was due before the cut was written, though its answer was lost.
    const renewedMs = lastRenewMs + RENEW_MS < 0 ? lastRenewMs + RENEW_MS : lastRenewMs;
    cluster.leases.pinLease(node, { atUs: Math.round((BEFORE_MS + renewedMs) * MILLISECOND), silentUntilUs });
    const reportedUs = Math.round((BEFORE_MS + lastStatusMs) * MILLISECOND);
    if (reportedUs > 0) cluster.leases.pinReport(node, { atUs: reportedUs, silentUntilUs });
  }
  const rhythm = rhythmOf(recording, model.controlPlane.controllerManager.nodeMonitorPeriodUs / MILLISECOND);
  if (rhythm !== undefined) pinPasses(cluster, rhythm, 0);
  const rows = everyRow(cluster);
  const centreOf = (name: string): number =>
    model.topology.centres.find((centre) => centre.name === zoneOf(name))?.id ?? -1;
  const sinceCut = (): number => cluster.sim.now / MILLISECOND - BEFORE_MS;
  const writable = new Map<string, number[]>([recording.observer, recording.lost].map((name) => [name, []]));
  cluster.api.onAvailability(() => {
    for (const [name, moments] of writable)
      if (cluster.api.writable(centreOf(name))) moments.push(sinceCut());
  });
  cluster.start();
  cluster.sim.run(model.horizonUs);
  const moved = [...rows, ...processRows(cluster)].map((row) => ({ ...row, ms: row.ms - BEFORE_MS }));
  const etcd = moved.filter(
    ({ ms, kind, name, what }) => ms > 0 && kind === "leader" && name === "etcd" && what !== "",
  );
  return {
    rows: moved.sort((a, b) => a.ms - b.ms),
    newEtcdLeadersMs: etcd.map(({ ms }) => ms),
    firstWriteMs: writable.get(recording.observer)?.find((ms) => ms >= 0),
    backMs: writable.get(recording.lost)?.find((ms) => ms > recording.healMs),
  };
}
