/** Records the processes of the control plane, their leaders, and etcd's quorum. */
import { present } from "../../base/assert.ts";
import { hasTrait } from "../../base/failures/failure-kinds.ts";
import type {
  EtcdState,
  ProcessKind,
  ProcessState,
  RecordedFailure,
  RecordedProcess,
  Recording,
} from "../../base/playback/recording.ts";
import type { ClusterCore } from "../core.ts";
import type { EtcdMembers } from "../etcd/etcd.ts";
import type { Model } from "../model/model.ts";
import { centreAt, clusterAt, locationName, nodeAt } from "../network/rules/locations.ts";
import type { LeaderOf } from "../observer.ts";
import { ChangeWriter, type RecordingClock } from "./change-writer.ts";

const COMPONENTS = {
  etcdMember: "etcd",
  apiServer: "kube-apiserver",
  controllerManager: "kube-controller-manager",
  scheduler: "kube-scheduler",
} as const satisfies Record<ProcessKind, string>;

/** The processes of all clusters, and their tables of changes. */
export class ControlPlaneTables {
  readonly list: readonly RecordedProcess[];
  readonly processes: ChangeWriter<ProcessState>;
  readonly etcd: ChangeWriter<EtcdState>;

  constructor(clock: RecordingClock, model: Model) {
    this.list = processesOf(model);
    this.processes = new ChangeWriter<ProcessState>(clock, "running");
    this.etcd = new ChangeWriter(clock, { leader: -1, voters: 0, connected: 0 });
  }
}

/** Follows the control plane of one cluster, whose reports use that cluster's own ids and names. */
export class ControlPlaneChanges {
  readonly kind: Recording["controlPlane"];
  readonly #tables: ControlPlaneTables;
  readonly #cluster: number;
  readonly #own: readonly RecordedProcess[];
  /** The index in the tables of each process in `#own`. */
  readonly #ids: readonly number[];
  readonly #model: Model;
  readonly #network: ClusterCore["network"];
  readonly #members: EtcdMembers;
  readonly #activeFailures: () => Iterable<RecordedFailure>;
  /** The processes that have exited, as `COMPONENT/NAME`. */
  readonly #exited = new Set<string>();
  /** The leading member of etcd, and the location of the other components' leaders. */
  readonly #leaders = new Map<LeaderOf, number>();

  constructor(
    tables: ControlPlaneTables,
    { model, network }: ClusterCore,
    members: EtcdMembers,
    activeFailures: () => Iterable<RecordedFailure>,
  ) {
    this.#tables = tables;
    this.#cluster = model.cluster ?? 0;
    this.#model = model;
    this.#network = network;
    this.#members = members;
    this.#activeFailures = activeFailures;
    this.#own = processesOf(model);
    this.#ids = tables.list.flatMap(({ cluster = 0 }, id) => (cluster === this.#cluster ? id : []));
    this.kind = kindOf(this.#own);
  }

  leader(of: LeaderOf, holder: number): void {
    this.#leaders.set(of, holder);
    this.refresh();
  }

  process(name: string, action: "exit" | "start"): void {
    if (action === "exit") this.#exited.add(name);
    else this.#exited.delete(name);
    // A leader that loses its lease exits, and it does not lead when it has restarted.
    for (const [of, location] of this.#leaders)
      if (of !== "etcd" && this.#exited.has(`${of}/${locationName(this.#model, location)}`))
        this.#leaders.delete(of);
    this.refresh();
  }

  refresh(): void {
    if (this.kind === "ideal") return;
    const etcd = this.#etcdState();
    this.#tables.etcd.set(this.#cluster, { ...etcd, leader: this.#ids[etcd.leader] ?? -1 });
    for (const [own, instance] of this.#own.entries()) {
      const id = present(this.#ids[own], "the tables have the processes of every cluster");
      this.#tables.processes.set(
        id,
        instance.kind === "etcdMember" ? this.#memberState(own, etcd) : this.#stateOf(instance, id),
      );
    }
  }

  #etcdState(): EtcdState {
    const voters = this.#members.voters().length;
    const working = this.#workingVoters();
    const reachedBy = (member: number): number =>
      working.filter((other) => this.#areLinked(member, other)).length;
    // A leader that has lost its quorum takes an election timeout to step down, but it commits nothing meanwhile.
    const leader = this.#leaders.get("etcd") ?? -1;
    if (working.includes(leader) && 2 * reachedBy(leader) > voters)
      return { leader, voters, connected: reachedBy(leader) };
    return { leader: -1, voters, connected: Math.max(0, ...working.map(reachedBy)) };
  }

  #workingVoters(): number[] {
    const members = this.#members;
    return members.voters().filter((id) => members.memberUp(id) && !members.memberPaused(id));
  }

  #memberState(id: number, { leader }: EtcdState): ProcessState {
    const members = this.#members;
    if (!members.isMember(id)) return "absent";
    if (!members.memberUp(id)) return "down";
    if (members.memberPaused(id)) return "paused";
    if (id === leader) return "leader";
    if (!members.voters().includes(id)) return "learner";
    const needed = leader < 0 ? this.#workingVoters() : [leader];
    return members.isShutOut(id) || needed.some((other) => !this.#areLinked(id, other))
      ? "cutOff"
      : "running";
  }

  #stateOf({ kind, name }: RecordedProcess, id: number): ProcessState {
    const component = COMPONENTS[kind];
    if (this.#exited.has(`${component}/${name}`)) return "down";
    const listed = this.#tables.list[id]?.name;
    for (const failure of this.#activeFailures()) {
      if (!hasTrait(failure.kind, "pausesProcesses")) continue;
      if (failure.targets.some((target) => target.kind === kind && target.name === listed)) return "paused";
    }
    const leader = component === "kube-apiserver" ? -1 : (this.#leaders.get(component) ?? -1);
    return leader >= 0 && locationName(this.#model, leader) === name ? "leader" : "running";
  }

  #areLinked(member: number, other: number): boolean {
    const [a, b] = [this.#members.memberCentre(member), this.#members.memberCentre(other)];
    return !this.#network.isCut(a, b) && !this.#network.isCut(b, a);
  }
}

function processesOf(model: Model): RecordedProcess[] {
  const { mode, etcd, apiServers, controllerManager, scheduler } = model.controlPlane;
  if (mode === "ideal") return [];
  const at = (
    kind: ProcessKind,
    location: number,
    name = locationName(model, location),
  ): RecordedProcess => ({
    kind,
    name,
    centre: model.topology.centres[centreAt(model, location)]?.id ?? -1,
    node: nodeAt(model, location),
    ...(model.clusters && { cluster: clusterAt(model, location) }),
  });
  return [
    ...etcd.members.map(({ centre, name }) => at("etcdMember", centre, name)),
    ...apiServers.instances.map(({ centre, name }) => at("apiServer", centre, name)),
    ...controllerManager.instances.map((location) => at("controllerManager", location)),
    ...scheduler.instances.map((location) => at("scheduler", location)),
  ];
}

export function kindOf(processes: readonly RecordedProcess[]): Recording["controlPlane"] {
  if (processes.length === 0) return "ideal";
  if (processes.every(({ centre }) => centre < 0)) return "managed";
  return processes.some(({ kind }) => kind === "etcdMember") ? "own" : "externalEtcd";
}
