/**
 * Replays the injected actions of a recording on a simulated cluster: it kills, pauses and restarts
 * processes, and creates and deletes pods. Node crashes are not replayed here, because the model of the
 * recorded cluster already contains them as scheduled failures.
 */

import { MILLISECOND } from "../../../src/base/units/time.ts";
import { Cluster } from "../../../src/cluster/cluster.ts";
import type { ApiClient } from "../../../src/cluster/core.ts";
import type { LeaderElection } from "../../../src/cluster/leader-election/leader-election.ts";
import { RandomStreams } from "../../../src/engine/random.ts";
import { TAINT_OUT_OF_SERVICE } from "../../../src/kube/api/well-known.ts";
import { registryWith } from "../../../src/policies/registry.ts";
import type { PassSchedule } from "./passes.ts";
import { horizonUs, type Rebuilt } from "./rebuild.ts";
import {
  type Action,
  fieldsOf,
  numberOf,
  type Recording,
  type TimelineRow,
  UnusableRecording,
} from "./recording.ts";
import { pinHeartbeats, pinPasses } from "./timeline.ts";
import { everyRow } from "./watcher.ts";

/** The delay on the recording machine from sending a request until the watching client sees the change. */
const OBSERVATION_DELAY_MS = 20;
/**
 * A client tries to create a test pod during each outage. It starts `TRIES_BEFORE_MS` before the outage ends
 * and retries every `TRIES_APART_MS`.
 */
const TRIES_BEFORE_MS = 5000;
const TRIES_APART_MS = 300;
/**
 * The simulated client keeps trying to create the test pod for up to this long after the time at which the
 * real client succeeded.
 */
const TRIES_UNTIL_MS = 60_000;
/**
 * The simulation runs this much longer than the recording, because its last steps may take slightly longer.
 */
const MARGIN_MS = 10_000;

interface Step {
  readonly ms: number;
  run(): void;
}

/**
 * Simulates the recording once, with its injected actions, and returns the resulting timeline. `schedule`
 * gives the times of the recorded controller's node health checks, if they are known.
 */
export function simulateScript(
  recording: Recording,
  { model, policy }: Rebuilt,
  replication: number,
  schedule?: PassSchedule,
): TimelineRow[] {
  const streams = new RandomStreams(`${model.seed}/${replication}`);
  const study = { ...model, horizonUs: horizonUs(recording) + MARGIN_MS * MILLISECOND };
  const cluster = new Cluster(study, policy, registryWith(), streams, { events: true });
  pinHeartbeats(recording, cluster);
  if (schedule !== undefined) pinPasses(cluster, schedule, 0);
  const rows = everyRow(cluster);
  cluster.start();
  const script = new Script(recording, cluster);
  for (const step of script.steps) {
    cluster.sim.run(Math.max(cluster.sim.now, Math.round(step.ms * MILLISECOND)));
    step.run();
  }
  cluster.sim.run(Math.max(cluster.sim.now, Math.ceil((recording.endMs + MARGIN_MS) * MILLISECOND)));
  return [...rows, ...processRows(cluster)].sort((a, b) => a.ms - b.ms);
}

/** Returns leader changes and process events in the recordings' row format. */
export function processRows(cluster: Cluster): TimelineRow[] {
  const { events } = cluster.recorder.finish("", 0, "", 0, []);
  return events.flatMap(({ atUs, kind, subject, detail }): TimelineRow[] => {
    const ms = atUs / MILLISECOND;
    if (kind === "Leader") return [{ ms, kind: "leader", name: subject, what: detail, detail }];
    if (kind === "Process") return [{ ms, kind: "proc", name: processOf(subject), what: detail, detail }];
    return [];
  });
}

/** Maps an instance name such as `kube-scheduler/za` or `sch-0` to its component. */
export function processOf(name: string): string {
  if (/^(kcm|kube-controller-manager)/.test(name)) return "kube-controller-manager";
  if (/^(sch|kube-scheduler)/.test(name)) return "kube-scheduler";
  if (/^(apiserver|kube-apiserver)/.test(name)) return "kube-apiserver";
  if (/^etcd/.test(name)) return "etcd";
  throw new UnusableRecording(`no process is named ${name}`);
}

/** The injected actions of a recording as steps in time order. */
class Script {
  readonly steps: readonly Step[];
  readonly #recording: Recording;
  readonly #cluster: Cluster;
  readonly #client: ApiClient;
  /** The centre of each killed or paused process, keyed by its name in the recording. */
  readonly #stoppedCentres = new Map<string, number>();

  constructor(recording: Recording, cluster: Cluster) {
    this.#recording = recording;
    this.#cluster = cluster;
    this.#client = cluster.api.client("script", () => 0, 0, 0);
    const steps = recording.actions.flatMap((action) => this.#stepsOf(action));
    const within = [...steps, ...this.#barePods()].filter(({ ms }) => ms < recording.endMs);
    this.steps = within.sort((a, b) => a.ms - b.ms);
  }

  #stepsOf(action: Action): Step[] {
    const { ms, name, what } = action;
    switch (what) {
      case "stop":
        return [{ ms, run: () => this.#pause(name) }];
      case "kill":
        return [{ ms, run: () => this.#kill(action) }];
      case "back":
        return [{ ms, run: () => this.#restore(name) }];
      case "kill-leader":
        return this.#killLeader(action);
      case "force delete":
      case "delete-pod":
        return [{ ms, run: () => this.#deletePod(name) }];
      case "pod-create-ok":
        return this.#createWithRetries(action);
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
        const replicas = numberOf(fieldsOf(action.detail, `the scaling of ${name}`).n, "its replica count");
        return [
          { ms, run: () => this.#client.submit({ type: "scale", ...this.#deployment(name), replicas }) },
        ];
      }
      default:
        throw new UnusableRecording(`unsupported action: ${what}`);
    }
  }

  #pause(name: string): void {
    const kind = processOf(name);
    if (kind === "etcd") this.#cluster.etcd.pause(0);
    else if (kind === "kube-apiserver") this.#cluster.api.pause(0);
    else {
      const election = this.#election(name);
      const centre = leaderOf(election);
      this.#stoppedCentres.set(name, centre);
      election.pause(centre);
    }
  }

  /**
   * Kills the process. If it is a controller manager or scheduler and no later action restarts it, it is
   * restarted automatically, as a supervisor would do.
   */
  #kill({ ms, name }: Action): void {
    const started = this.#recording.actions.some(
      (action) => action.ms > ms && action.name === name && action.what === "back",
    );
    const { etcd, api } = this.#cluster;
    const kind = processOf(name);
    if (kind === "etcd") etcd.crash(0);
    else if (kind === "kube-apiserver") api.crash(0);
    else {
      const election = this.#election(name);
      const centre = leaderOf(election);
      this.#stoppedCentres.set(name, centre);
      election.crash(centre);
      if (!started) election.restart(centre);
    }
  }

  /** Resumes a paused process or restarts a killed one. */
  #restore(name: string): void {
    const { etcd, api } = this.#cluster;
    const kind = processOf(name);
    const killed = this.#recording.actions.some((action) => action.name === name && action.what === "kill");
    if (kind === "etcd" && killed) etcd.restart(0);
    else if (kind === "etcd") etcd.resume(0);
    else if (kind === "kube-apiserver" && killed) api.restart(0);
    else if (kind === "kube-apiserver") api.resume(0);
    else if (killed) this.#election(name).restart(this.#centreOf(name));
    else this.#election(name).resume(this.#centreOf(name));
  }

  /** Kills the current leader, and restarts it when the recording shows that component starting again. */
  #killLeader({ ms, name }: Action): Step[] {
    const election = this.#election(name);
    const back = this.#recording.timeline.find(
      (row) =>
        row.ms > ms && row.kind === "proc" && row.what === "start" && processOf(row.name) === processOf(name),
    );
    let centre = -1;
    const kill = (): void => {
      centre = leaderOf(election);
      if (this.#recording.killedGracefully) election.terminate(centre);
      else election.crash(centre);
    };
    const restart = { ms: back?.ms ?? 0, run: () => election.restart(centre) };
    return [{ ms, run: kill }, ...(back === undefined ? [] : [restart])];
  }

  /** Deletes the named pod, or a Ready pod of the same workload if the simulated names differ. */
  #deletePod(name: string): void {
    const livePods = [...this.#cluster.store.livePods];
    const workload = name.slice(0, name.indexOf("-"));
    const pod =
      livePods.find((one) => one.name === name) ??
      livePods.find((one) => one.name.startsWith(`${workload}-`) && one.ready && one.deletingUs < 0);
    if (pod !== undefined) this.#client.submit({ type: "deletePod", pod: pod.id, gracePeriodUs: 0 });
  }

  /**
   * Returns the time of the client's first attempt to create the test pod, which is before the outage ends.
   */
  #firstTryMs({ ms, detail }: Action): number {
    const start = fieldsOf(detail, "pod-create-ok").start;
    const back = this.#recording.actions.find(
      (action) => action.what === "back" && action.ms > Number(start) - TRIES_BEFORE_MS,
    );
    return Math.min(
      typeof start === "number" ? start : ms,
      back === undefined ? ms : back.ms - TRIES_BEFORE_MS,
    );
  }

  /** Retries creating the pod, one request at a time, until it succeeds or `TRIES_UNTIL_MS` has passed. */
  #createWithRetries(action: Action): Step[] {
    let isBusy = false;
    const run = (): void => {
      if (isBusy) return;
      isBusy = true;
      this.#create(action.name, (ok) => {
        isBusy = ok;
      });
    };
    const steps: Step[] = [];
    for (let ms = this.#firstTryMs(action); ms < action.ms + TRIES_UNTIL_MS; ms += TRIES_APART_MS)
      steps.push({ ms, run });
    return steps;
  }

  /**
   * Returns steps that create the standalone pods that appear in the timeline but have no recorded action of
   * their own.
   */
  #barePods(): Step[] {
    const { timeline, actions } = this.#recording;
    const from = actions[0]?.ms ?? Number.POSITIVE_INFINITY;
    const retried = new Set(actions.filter(({ what }) => what === "pod-create-ok").map(({ name }) => name));
    return timeline
      .filter(({ ms, kind, what }) => ms > from && kind === "pod" && what === "created")
      .filter(
        ({ name, detail }) => !retried.has(name) && !("owner" in fieldsOf(detail, `the creation of ${name}`)),
      )
      .map(({ ms, name }) => ({
        ms: ms - OBSERVATION_DELAY_MS,
        run: () => this.#create(name, () => undefined),
      }));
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
    const centre = this.#stoppedCentres.get(name);
    if (centre === undefined) throw new UnusableRecording(`${name} is restored before it was stopped`);
    return centre;
  }

  #node(name: string): number {
    const node = this.#cluster.core.model.topology.nodes.find((one) => one.name === name);
    if (node === undefined) throw new UnusableRecording(`no zone has a node ${name}`);
    return node.id;
  }
}

/**
 * Returns the leader's centre, or -1 if the simulation has no leader yet, in which case the action has no
 * effect.
 */
function leaderOf(election: LeaderElection): number {
  return election.leaders()[0] ?? -1;
}
