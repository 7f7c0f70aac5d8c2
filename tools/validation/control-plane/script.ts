/**
 * What was done to a recorded cluster, done to a simulated one: processes killed, paused and started again, pods created
 * and deleted. Crashes of nodes are failures of the rebuilt model.
 */

import { MILLISECOND } from "../../../src/base/units/time.js";
import { Cluster } from "../../../src/cluster/cluster.js";
import type { ApiClient } from "../../../src/cluster/core.js";
import type { LeaderElection } from "../../../src/cluster/leader-election/leader-election.js";
import { RandomStreams } from "../../../src/engine/random.js";
import { TAINT_OUT_OF_SERVICE } from "../../../src/kube/api/well-known.js";
import { registryWith } from "../../../src/policies/registry.js";
import type { PassRhythm } from "./passes.js";
import { horizonUs, type Rebuilt } from "./rebuild.js";
import {
  type Act,
  fieldsOf,
  numberOf,
  type Recording,
  type TimelineRow,
  UnusableRecording,
} from "./recording.js";
import { pinHeartbeats, pinPasses } from "./timeline.js";
import { everyRow } from "./watcher.js";

/** From a request's sending to the watching client's word of it, on the recording machine. */
const HEARD_AFTER_MS = 20;
/** The client that tried to create a pod through an outage: from so long before its end on, with this pause. */
const TRIES_BEFORE_MS = 5000;
const TRIES_APART_MS = 300;
/** It goes on for so long after it succeeded in the recording. */
const TRIES_UNTIL_MS = 60_000;
/** What ends the recording may take a little longer here. */
const ROOM_MS = 10_000;

interface Step {
  readonly ms: number;
  run(): void;
}

/**
 * Simulates replication `replication` of the rebuilt cluster with all that was done to it; rows in order of time.
 * `rhythm`: when the recorded controller began its passes, as far as that is known.
 */
export function playScript(
  recording: Recording,
  { model, policy }: Rebuilt,
  replication: number,
  rhythm?: PassRhythm,
): TimelineRow[] {
  const streams = new RandomStreams(`${model.seed}/${replication}`);
  const study = { ...model, horizonUs: horizonUs(recording) + ROOM_MS * MILLISECOND };
  const cluster = new Cluster(study, policy, registryWith(), streams, { events: true });
  pinHeartbeats(recording, cluster);
  if (rhythm !== undefined) pinPasses(cluster, rhythm, 0);
  const rows = everyRow(cluster);
  cluster.start();
  const script = new Script(recording, cluster);
  for (const step of script.steps) {
    cluster.sim.run(Math.max(cluster.sim.now, Math.round(step.ms * MILLISECOND)));
    step.run();
  }
  cluster.sim.run(Math.max(cluster.sim.now, Math.ceil((recording.endMs + ROOM_MS) * MILLISECOND)));
  return [...rows, ...processRows(cluster)].sort((a, b) => a.ms - b.ms);
}

/** Leaders and processes, as the recordings note them. */
export function processRows(cluster: Cluster): TimelineRow[] {
  const { events } = cluster.recorder.finish("", 0, "", 0, []);
  return events.flatMap(({ atUs, kind, subject, detail }): TimelineRow[] => {
    const ms = atUs / MILLISECOND;
    if (kind === "Leader") return [{ ms, kind: "leader", name: subject, what: detail, detail }];
    if (kind === "Process") return [{ ms, kind: "proc", name: processOf(subject), what: detail, detail }];
    return [];
  });
}

/** `kube-scheduler/za` and `sch-0` are schedulers. */
export function processOf(name: string): string {
  if (/^(kcm|kube-controller-manager)/.test(name)) return "kube-controller-manager";
  if (/^(sch|kube-scheduler)/.test(name)) return "kube-scheduler";
  if (/^(apiserver|kube-apiserver)/.test(name)) return "kube-apiserver";
  if (/^etcd/.test(name)) return "etcd";
  throw new UnusableRecording(`no process is named ${name}`);
}

/** The deeds of a recording, in order of time. */
class Script {
  readonly steps: readonly Step[];
  readonly #recording: Recording;
  readonly #cluster: Cluster;
  readonly #client: ApiClient;
  /** Centres of struck processes, by the recording's name. */
  readonly #struck = new Map<string, number>();

  constructor(recording: Recording, cluster: Cluster) {
    this.#recording = recording;
    this.#cluster = cluster;
    this.#client = cluster.api.client("script", () => 0, 0, 0);
    const steps = recording.acts.flatMap((act) => this.#stepsOf(act));
    const within = [...steps, ...this.#barePods()].filter(({ ms }) => ms < recording.endMs);
    this.steps = within.sort((a, b) => a.ms - b.ms);
  }

  #stepsOf(act: Act): Step[] {
    const { ms, name, what } = act;
    switch (what) {
      case "stop":
        return [{ ms, run: () => this.#pause(name) }];
      case "kill":
        return [{ ms, run: () => this.#kill(act) }];
      case "back":
        return [{ ms, run: () => this.#back(name) }];
      case "kill-leader":
        return this.#killLeader(act);
      case "force delete":
      case "delete-pod":
        return [{ ms, run: () => this.#deletePod(name) }];
      case "pod-create-ok":
        return this.#insist(act);
      case "kubelet-posts-NotReady":
      case "kubelet-posts-Ready":
        return [
          {
            ms,
            run: () => this.#cluster.kubelets.setHealthy(this.#node(name), what === "kubelet-posts-Ready"),
          },
        ];
      case "out-of-service taint":
      case "out-of-service removed":
        return [{ ms, run: () => this.#outOfService(name, what === "out-of-service taint") }];
      case "node object deleted":
        return [{ ms, run: () => this.#client.submit({ type: "deleteNode", node: this.#node(name) }) }];
      case "roll":
        return [{ ms, run: () => this.#client.submit({ type: "newRevision", ...this.#deployment(name) }) }];
      case "to": {
        const replicas = numberOf(fieldsOf(act.detail, `the scaling of ${name}`).n, "its pods");
        return [
          { ms, run: () => this.#client.submit({ type: "scale", ...this.#deployment(name), replicas }) },
        ];
      }
      default:
        throw new UnusableRecording(`not yet compared: ${what}`);
    }
  }

  #pause(name: string): void {
    const kind = processOf(name);
    if (kind === "etcd") this.#cluster.etcd.pause(0);
    else if (kind === "kube-apiserver") this.#cluster.api.pause(0);
    else {
      const election = this.#election(name);
      const centre = leaderOf(election);
      this.#struck.set(name, centre);
      election.pause(centre);
    }
  }

  /** What nobody starts again is the supervisor's. */
  #kill({ ms, name }: Act): void {
    const started = this.#recording.acts.some(
      (act) => act.ms > ms && act.name === name && act.what === "back",
    );
    const { etcd, api } = this.#cluster;
    const kind = processOf(name);
    if (kind === "etcd") etcd.crash(0);
    else if (kind === "kube-apiserver") api.crash(0);
    else {
      const election = this.#election(name);
      const centre = leaderOf(election);
      this.#struck.set(name, centre);
      election.crash(centre);
      if (!started) election.restart(centre);
    }
  }

  /** A paused process goes on; a killed one starts. */
  #back(name: string): void {
    const { etcd, api } = this.#cluster;
    const kind = processOf(name);
    const killed = this.#recording.acts.some((act) => act.name === name && act.what === "kill");
    if (kind === "etcd" && killed) etcd.restart(0);
    else if (kind === "etcd") etcd.resume(0);
    else if (kind === "kube-apiserver" && killed) api.restart(0);
    else if (kind === "kube-apiserver") api.resume(0);
    else if (killed) this.#election(name).restart(this.#centreOf(name));
    else this.#election(name).resume(this.#centreOf(name));
  }

  /** The process that leads at this moment is killed, and started when the recording has one start again. */
  #killLeader({ ms, name }: Act): Step[] {
    const election = this.#election(name);
    const back = this.#recording.timeline.find(
      (row) =>
        row.ms > ms && row.kind === "proc" && row.what === "start" && processOf(row.name) === processOf(name),
    );
    let centre = -1;
    const kill = (): void => {
      centre = leaderOf(election);
      if (this.#recording.killedInOrder) election.terminate(centre);
      else election.crash(centre);
    };
    const restart = { ms: back?.ms ?? 0, run: () => election.restart(centre) };
    return [{ ms, run: kill }, ...(back === undefined ? [] : [restart])];
  }

  /** That pod, or where a simulated one has another name, one of its kind. */
  #deletePod(name: string): void {
    const living = [...this.#cluster.store.livePods];
    const workload = name.slice(0, name.indexOf("-"));
    const pod =
      living.find((one) => one.name === name) ??
      living.find((one) => one.name.startsWith(`${workload}-`) && one.ready && one.deletingUs < 0);
    if (pod !== undefined) this.#client.submit({ type: "deletePod", pod: pod.id, gracePeriodUs: 0 });
  }

  /** The client began before the outage's end. */
  #firstTryMs({ ms, detail }: Act): number {
    const start = fieldsOf(detail, "pod-create-ok").start;
    const back = this.#recording.acts.find(
      (act) => act.what === "back" && act.ms > Number(start) - TRIES_BEFORE_MS,
    );
    return Math.min(
      typeof start === "number" ? start : ms,
      back === undefined ? ms : back.ms - TRIES_BEFORE_MS,
    );
  }

  /** A client that tries until it has created the pod, one request at a time. */
  #insist(act: Act): Step[] {
    let isBusy = false;
    const run = (): void => {
      if (isBusy) return;
      isBusy = true;
      this.#create(act.name, (ok) => {
        isBusy = ok;
      });
    };
    const steps: Step[] = [];
    for (let ms = this.#firstTryMs(act); ms < act.ms + TRIES_UNTIL_MS; ms += TRIES_APART_MS)
      steps.push({ ms, run });
    return steps;
  }

  /** Bare pods that were created beside the script's other deeds. */
  #barePods(): Step[] {
    const { timeline, acts } = this.#recording;
    const from = acts[0]?.ms ?? Number.POSITIVE_INFINITY;
    const insisted = new Set(acts.filter(({ what }) => what === "pod-create-ok").map(({ name }) => name));
    return timeline
      .filter(({ ms, kind, what }) => ms > from && kind === "pod" && what === "created")
      .filter(
        ({ name, detail }) =>
          !insisted.has(name) && !("owner" in fieldsOf(detail, `the creation of ${name}`)),
      )
      .map(({ ms, name }) => ({ ms: ms - HEARD_AFTER_MS, run: () => this.#create(name, () => undefined) }));
  }

  #create(name: string, done: (ok: boolean) => void): void {
    const { store } = this.#cluster;
    const like = store.deployments[0];
    if (like === undefined) throw new UnusableRecording("expected a Deployment");
    const template = { ...like.template, labels: {} };
    const pod = {
      namespace: "default",
      name,
      workload: `pod/default/${name}`,
      template,
      owner: { kind: "None" } as const,
      ordinal: 0,
      incarnation: 0,
      revision: 0,
      onlyNode: -1,
      durationUs: Number.POSITIVE_INFINITY,
    };
    this.#client.submit({ type: "createPod", pod }, (outcome) => done(outcome === "ok"));
  }

  #outOfService(name: string, marked: boolean): void {
    const taint = { key: TAINT_OUT_OF_SERVICE, value: "", effect: "NoExecute" } as const;
    const [add, remove] = marked ? [[taint], []] : [[], [taint]];
    this.#client.submit({ type: "nodeTaints", node: this.#node(name), add, remove });
  }

  #deployment(name: string): { readonly kind: "Deployment"; readonly id: number } {
    const found = this.#cluster.store.deployments.find((one) => one.name === name);
    if (found === undefined) throw new UnusableRecording(`no Deployment is named ${name}`);
    return { kind: "Deployment", id: found.id };
  }

  #election(name: string): LeaderElection {
    const { controllerElection, schedulerElection } = this.#cluster;
    return processOf(name) === "kube-scheduler" ? schedulerElection : controllerElection;
  }

  #centreOf(name: string): number {
    const centre = this.#struck.get(name);
    if (centre === undefined) throw new UnusableRecording(`${name} comes back before it was struck`);
    return centre;
  }

  #node(name: string): number {
    const node = this.#cluster.core.model.topology.nodes.find((one) => one.name === name);
    if (node === undefined) throw new UnusableRecording(`no zone has a node ${name}`);
    return node.id;
  }
}

/** Centre of the leader; -1 where a simulated one is not there yet, so that nobody is struck. */
function leaderOf(election: LeaderElection): number {
  return election.leaders()[0] ?? -1;
}
