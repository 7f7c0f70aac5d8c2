/**
 * The runs of one round differ only in their failures, so they all spend the warm-up on starting the same pods. This
 * module simulates that once, and starts each run from its result.
 *
 * A run cannot be cloned, because its components hold closures. A new one therefore begins with the pods already
 * running, and idles through the warm-up, which brings its heartbeats and leases into the same phase. Each component then
 * copies what it remembers of the start (`Component.takeOver`). From there on, the run equals one with a warm-up of its
 * own, which test/cluster/warm-up.slow.test.ts compares it with.
 */
import { everyPair } from "../base/units/lists.ts";
import { type Micros, SECOND } from "../base/units/time.ts";
import type { PluginFactory } from "../policies/framework/plugin.ts";
import { Cluster } from "./cluster.ts";
import type { EventName } from "./events.ts";
import type { Model, PolicyModel, RunOptions } from "./model/model.ts";
import type { TimedWrite } from "./store/writes.ts";
import { modelForRun, streamsForRun } from "./under-policy.ts";

type Feature = { [Key in keyof Model]-?: undefined extends Model[Key] ? Key : never }[keyof Model];

/** Whether the components of each optional feature can take over. The others keep a history of the pods. */
const IS_CARRIED_OVER: Readonly<Record<Feature, boolean>> = {
  terms: true,
  displayNames: true,
  requirements: true,
  onlyFailure: true,
  reseededUs: true,
  kubernetesVersion: true,
  earlyEnd: true,
  provider: true,
  providerOutage: true,
  linksAfterPowerUs: true,
  nodeUpgrades: true,
  placement: true,
  exactPlacement: true,
  updatedDaemonSets: true,
  siteRepairs: true,
  discovery: true,
  applications: true,
  placedStores: true,
  external: true,
  storage: true,
  shareManagers: true,
  singleStores: true,
  unreplicatedStores: true,
  undetectedStores: true,
  recordedNodes: true,
  data: true,
  isolation: true,
  mesh: true,
  autoscaling: true,
  started: false,
  finishJobs: false,
  downNodes: false,
  cronJobs: false,
  load: false,
  disks: false,
  descheduler: false,
  homeClusters: false,
  clusters: false,
  cluster: false,
};

/** An event of these kinds only looks at the state again, and the start of the pods can leave spare ones behind. */
const WAKE_UPS: ReadonlySet<EventName> = new Set(["diagnose-requests", "controller-timer"]);

/** After this time without a write, kube-proxy has no pending sync, and the scheduler's batch has expired. */
const QUIET_MIN_US = 10 * SECOND;

type CreateRun = (model: Model, replication: number, options: RunOptions) => Cluster;

export class WarmUp {
  readonly #cluster: Cluster;
  readonly #create: CreateRun;
  readonly #changes: Pick<Model, "started" | "applications">;

  private constructor(cluster: Cluster, writes: readonly TimedWrite[], create: CreateRun) {
    const applications = cluster.applications?.all.map(({ model, primary }) =>
      primary === undefined ? model : { ...model, firstPrimary: primary.name },
    );
    this.#cluster = cluster;
    this.#create = create;
    this.#changes = {
      started: { writes, volumes: cluster.scheduler.volumes.objects },
      ...(cluster.core.model.applications && applications && { applications }),
    };
  }

  /**
   * Simulates the warm-up of one round, which {@link canShareWarmUp} must allow. Returns undefined if its state cannot
   * be carried over to other runs.
   */
  static of(
    given: Model,
    policy: PolicyModel,
    round: number,
    { events = false }: RunOptions,
    registry: ReadonlyMap<string, PluginFactory>,
  ): WarmUp | undefined {
    const model = { ...given, failures: [] };
    const create: CreateRun = (one, replication, options) =>
      new Cluster(
        modelForRun(one, policy, replication),
        policy,
        registry,
        streamsForRun(one, replication),
        options,
      );
    const cluster = create(model, round, { events, audit: false });
    const writes = cluster.store.recordWrites();
    cluster.start();
    // A failure can begin at `warmUpUs`.
    cluster.sim.run(model.warmUpUs - 1);
    if (!isSettled(cluster, writes)) return undefined;
    const warmUp = new WarmUp(cluster, writes, create);
    const trial = warmUp.start(model, round, { audit: false });
    return trial && haveSameTimers(trial, cluster) ? warmUp : undefined;
  }

  get podCount(): number {
    return this.#cluster.store.pods.length;
  }

  /** Returns a run of the model at the end of its warm-up, or undefined if a component refuses to take over. */
  start(model: Model, replication: number, options: RunOptions): Cluster | undefined {
    const cluster = this.#create({ ...model, ...this.#changes }, replication, options);
    cluster.start();
    cluster.sim.run(this.#cluster.sim.now);
    return cluster.takeOver(this.#cluster) ? cluster : undefined;
  }
}

/** A policy file can keep any state, and the invariants of `--check` apply to the warm-up too. */
export function canShareWarmUp(model: Model, { file }: PolicyModel, options: RunOptions): boolean {
  if (file !== undefined || options.reference || options.checkInvariants) return false;
  const { warmUpUs, failures, rollouts, arrivals, controlPlane, network, kubelet, autoscaling } = model;
  const changesUs = [
    ...failures.flatMap(({ occurrence }) =>
      occurrence.kind === "at" ? occurrence.timesUs : occurrence.notBeforeUs,
    ),
    ...rollouts.map(({ atUs }) => atUs),
    // The shared warm-up has none of these actors.
    ...model.actors.flatMap(({ onlyWith, trigger }) =>
      !onlyWith ? [] : trigger.kind === "at" ? trigger.timesUs : 0,
    ),
  ];
  return (
    Object.entries(IS_CARRIED_OVER).every(
      ([key, isCarried]) => isCarried || model[key as Feature] === undefined,
    ) &&
    controlPlane.mode === "full" &&
    arrivals.length === 0 &&
    (autoscaling?.horizontal ?? autoscaling?.nodes?.autoscaler) === undefined &&
    // Addresses and exclusive cores are handed out in the order in which the pods start.
    (network.podAddresses ?? kubelet.cores) === undefined &&
    warmUpUs > QUIET_MIN_US &&
    changesUs.every((atUs) => atUs >= warmUpUs)
  );
}

/** Whether pods were created, all of them have run without a hitch, and nothing has happened for a while. */
function isSettled({ store, sim, actors, core }: Cluster, writes: readonly TimedWrite[]): boolean {
  return (
    writes.some(({ write }) => write.type === "createPod") &&
    sim.now - (writes.at(-1)?.atUs ?? 0) >= quietUs(core.model) &&
    store.jobs.length + actors.runs.length + actors.pending.length === 0 &&
    store.pods.every((pod) => pod.ready && pod.restarts === 0 && pod.deletingUs < 0 && !pod.removed)
  );
}

/** The clients' rate limiters must be full again. */
function quietUs({ controlPlane: { controllerManager, scheduler } }: Model): Micros {
  const refillsUs = [controllerManager, scheduler].map(({ clientQps, clientBurst }) =>
    clientQps > 0 ? (clientBurst / clientQps) * SECOND : 0,
  );
  return Math.max(QUIET_MIN_US, ...refillsUs);
}

/** A timer that only one of the runs has shows that something is still going on, such as a health check or a TTL. */
function haveSameTimers(first: Cluster, second: Cluster): boolean {
  const timersOf = ({ sim }: Cluster) => sim.drain().filter(({ name }) => !WAKE_UPS.has(name));
  return everyPair(timersOf(first), timersOf(second), (a, b) => a.name === b.name && a.atUs === b.atUs);
}
