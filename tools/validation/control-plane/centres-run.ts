/**
 * Reads a `three-centres` recording, rebuilds its cluster as a scenario and simulates it. In these recordings
 * the control plane spans several centres, one of which is temporarily partitioned from the others. Times in
 * the file are milliseconds since the start of the partition.
 */

import { MILLISECOND } from "../../../src/base/units/time.ts";
import { Cluster } from "../../../src/cluster/cluster.ts";
import { RandomStreams } from "../../../src/engine/random.ts";
import { registryWith } from "../../../src/policies/registry.ts";
import { flagFields, schedulerFields } from "./flags.ts";
import { inferPassSchedule, type PassSchedule } from "./passes.ts";
import { compileRecorded, MACHINE, nodeObject, type Rebuilt } from "./rebuild.ts";
import {
  fakeKubeletOf,
  fieldsOf,
  flagsOf,
  numberOf,
  rowsOf,
  type TimelineRow,
  textOf,
  UnusableRecording,
} from "./recording.ts";
import { processRows } from "./script.ts";
import { pinPasses } from "./timeline.ts";
import { everyRow } from "./watcher.ts";
import { type InitialPod, ownedWorkloads } from "./workload-objects.ts";

/** The warm-up before the partition, during which leaders are elected and heartbeats reach a steady state. */
const BEFORE_MS = 90_000;
/** The kubelets' interval between node Lease renewals. Jitter makes it 10.0 to 10.4 s. */
const RENEW_MS = 10_000;

const KILL = "kill -9 of everything";

export interface NodeBefore {
  readonly name: string;
  readonly lastRenewMs: number;
  readonly lastStatusMs: number;
  readonly pods: readonly string[];
}

export interface CentresRecording {
  readonly name: string;
  readonly centres: readonly string[];
  /** The centre that was partitioned. */
  readonly lost: string;
  /** Whether all processes of that centre were also killed, and started again when the partition healed. */
  readonly isKilled: boolean;
  /** The centre whose API server the recording client watched. */
  readonly observer: string;
  readonly healMs: number;
  readonly endMs: number;
  /** The one-way latency of each pair of centres, keyed as `A-B`. */
  readonly oneWayMs: ReadonlyMap<string, number>;
  readonly instances: {
    readonly controllerManager: readonly string[];
    readonly scheduler: readonly string[];
  };
  readonly etcdMembers: readonly string[];
  readonly apiServers: readonly string[];
  readonly etcdLeader: string;
  readonly heartbeatMs: number;
  readonly electionMs: number;
  readonly controllerManagerFlags: ReadonlyMap<string, string>;
  readonly schedulerFlags: ReadonlyMap<string, string>;
  readonly tolerationSeconds: number;
  readonly startDelayMs: number;
  readonly terminationMs: number;
  readonly restartMs: number;
  readonly nodes: readonly NodeBefore[];
  /** When new etcd leaders were elected, and when the first write succeeded in the observer's centre. */
  readonly newEtcdLeadersMs: readonly number[];
  readonly firstWriteMs: number | undefined;
  /**
   * When the partitioned centre could write again: the completion time of its first successful API write that
   * started after the partition healed.
   */
  readonly backMs: number | undefined;
  readonly timeline: readonly TimelineRow[];
}

export function readCentres(data: unknown): CentresRecording {
  const file = fieldsOf(data, "the file");
  const parameters = fieldsOf(file.parameters, "parameters");
  const kubelet = fakeKubeletOf(file);
  const before = fieldsOf(file.before, "before");
  const timeline = rowsOf(file.timeline);
  const observer = textOf(file.observer, "observer");
  const write = probesOf(file, observer);
  rejectOtherActions(timeline);
  const leaders = fieldsOf(file.etcd_raft, "etcd_raft").new_leaders;
  const deployment = fieldsOf(parameters.deployment, "parameters.deployment");
  return {
    name: textOf(file.case, "case"),
    centres: listOf(file.etcd_members, "etcd_members"),
    lost: textOf(parameters.centre, "parameters.centre"),
    isKilled: timeline.some(({ kind, what }) => kind === "inj" && what === KILL),
    observer,
    healMs: numberOf(file.heal_ms, "heal_ms"),
    endMs:
      numberOf(file.heal_ms, "heal_ms") +
      numberOf(parameters.watched_after_heal_ms, "parameters.watched_after_heal_ms"),
    oneWayMs: new Map(
      Object.entries(fieldsOf(parameters.one_way_ms, "parameters.one_way_ms")).map(([link, ms]) => [
        link,
        numberOf(ms, `parameters.one_way_ms.${link}`),
      ]),
    ),
    instances: {
      controllerManager: listOf(file.kcm_instances, "kcm_instances"),
      scheduler: listOf(file.scheduler_instances, "scheduler_instances"),
    },
    etcdMembers: listOf(file.etcd_members, "etcd_members"),
    apiServers: listOf(file.apiservers, "apiservers"),
    etcdLeader: textOf(before.etcd_leader, "before.etcd_leader"),
    heartbeatMs: numberOf(file.heartbeat_ms, "heartbeat_ms"),
    electionMs: numberOf(file.election_ms, "election_ms"),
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

/**
 * Throws if the recording injects anything other than the loss of a centre and its return, because nothing else is
 * simulated.
 */
function rejectOtherActions(timeline: readonly TimelineRow[]): void {
  for (const { kind, what } of timeline) {
    if (kind === "inj" && what !== KILL && !/cut off|healed|power back/.test(what))
      throw new UnusableRecording(`unsupported action: ${what}`);
  }
}

type Fields = Readonly<Record<string, unknown>>;

/** Returns the recorded results of the test writes that were sent to a centre's API server. */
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
  // The member listed first is the initial leader.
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
        links: [...recording.oneWayMs].map(([link, ms]) => ({
          between: link.split("-").map(zoneOf),
          oneWay: `${ms}ms`,
        })),
      },
      workload: {
        objects: [...recording.nodes.map(({ name }) => nodeObject(name)), ...workloads(recording)],
      },
      controlPlane: {
        etcd: {
          members: counts(members),
          fsync: MACHINE.fsync,
          heartbeatInterval: `${recording.heartbeatMs}ms`,
          electionTimeout: `${recording.electionMs}ms`,
        },
        apiServers: counts(recording.apiServers),
        // Clients use the API server of their own centre, and each API server uses its local etcd member.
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
        {
          kind: recording.isKilled ? "power" : "isolate",
          scope: { centre: zoneOf(lost) },
          at: `${BEFORE_MS}ms`,
          for: `${healMs}ms`,
        },
      ],
    },
  };
}

/** Converts a centre's name in the recordings (upper case) to its zone name (lower case). */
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

/**
 * Infers when the node lifecycle controller started each of its periodic node health checks, in simulated
 * milliseconds. Returns undefined if another controller manager took over during the recording.
 */
function passScheduleOf(
  { timeline, endMs, nodes }: CentresRecording,
  periodMs: number,
): PassSchedule | undefined {
  if (timeline.some(({ kind, name }) => kind === "leader" && name === "kube-controller-manager"))
    return undefined;
  const moved = timeline.map((row) => ({ ...row, ms: row.ms + BEFORE_MS }));
  return inferPassSchedule({ timeline: moved, endMs: endMs + BEFORE_MS }, periodMs, nodes.length);
}

/** The observations of one run, in milliseconds since the start of the partition. */
export interface CentresRun {
  readonly rows: readonly TimelineRow[];
  readonly newEtcdLeadersMs: readonly number[];
  readonly firstWriteMs: number | undefined;
  /** When the partitioned centre could write to the API again. */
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
    // If another Lease renewal was due before the partition, assume that it was stored and only its response
    // was lost.
    const renewedMs = lastRenewMs + RENEW_MS < 0 ? lastRenewMs + RENEW_MS : lastRenewMs;
    cluster.leases.pinLease(node, { atUs: Math.round((BEFORE_MS + renewedMs) * MILLISECOND), silentUntilUs });
    // A report from before the warm-up is moved to its start, so that no other report follows.
    const reportedUs = Math.round(Math.max(1, BEFORE_MS + lastStatusMs) * MILLISECOND);
    cluster.leases.pinReport(node, { atUs: reportedUs, silentUntilUs });
  }
  const schedule = passScheduleOf(
    recording,
    model.controlPlane.controllerManager.nodeMonitorPeriodUs / MILLISECOND,
  );
  if (schedule !== undefined) pinPasses(cluster, schedule, 0);
  const rows = everyRow(cluster);
  const centreOf = (name: string): number =>
    model.topology.centres.find((centre) => centre.name === zoneOf(name))?.id ?? -1;
  const sincePartitionMs = (): number => cluster.sim.now / MILLISECOND - BEFORE_MS;
  const writable = new Map<string, number[]>([recording.observer, recording.lost].map((name) => [name, []]));
  cluster.api.onAvailability(() => {
    for (const [name, moments] of writable)
      if (cluster.api.writable(centreOf(name))) moments.push(sincePartitionMs());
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
