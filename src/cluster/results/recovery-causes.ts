/**
 * Builds the `users` recovery breakdown, which splits the time until user requests succeed again into stages.
 * A service's success rate can rise several times, and only at the end of the run is it known which rise was
 * the recovery. This file therefore records the chain of causes behind every rise (pod status, EndpointSlice,
 * proxy sync or entry point), and later turns the chain of the decisive rise into stages.
 */
import type { FailureTarget } from "../../base/failures/targets.ts";
import {
  type CapacityStage,
  type Milestone,
  type StageSpan,
  spansUpTo,
  type UserStage,
} from "../../base/metrics/recovery-breakdown.ts";
import type { Micros } from "../../base/units/time.ts";
import type { PathChange } from "../entry-points/path-change.ts";
import type { ClusterStore } from "../store/store.ts";
import type { SuccessRateCause } from "../traffic/traffic.ts";

/**
 * The causes of one rise in the success rate. Times are absolute, and a step that played no part is
 * undefined.
 */
interface CauseChain {
  readonly cause: SuccessRateCause;
  /** When the proxies synced. */
  readonly syncedUs?: Micros;
  /** With several clusters: the one whose proxies synced. */
  readonly cluster?: number | undefined;
  /** When the EndpointSlices got the endpoints that the proxies synced. */
  readonly sliceUs?: Micros;
  /** When the last of the pods that the proxy sync removed was marked not Ready or deleted. */
  readonly noticedUs?: Micros;
  /** The pod that the proxy sync added as an endpoint, and when it became Ready. */
  readonly added?: { readonly pod: number; readonly readyUs: Micros };
  /** The routing change of the entry points. */
  readonly path?: PathChange;
  /** When the application behind the Service last completed a failover. */
  readonly failedOverUs?: Micros | undefined;
}

interface Sync {
  readonly before: readonly number[];
  readonly after: readonly number[];
  readonly atUs: Micros;
}

/** When a route began to work, and when the interrupted connections resumed on it. */
interface Resumption {
  readonly routedUs: Micros;
  readonly resumedUs: Micros;
  readonly isDetour: boolean;
}

/** The times of a fault and of its consequences. */
export interface FaultTimes {
  readonly targets: readonly FailureTarget[];
  readonly atUs: Micros;
  /** The absolute time of the repair; null if there was none. */
  readonly endedUs: Micros | null;
  /** The clusters that the fault did not affect. */
  readonly otherClusters?: readonly number[];
  /**
   * The stages that the control plane went through until it worked again, with times in µs after the fault.
   */
  readonly leaders: readonly Milestone<"repaired" | "controlPlane">[];
  /**
   * Returns the milestones of a replacement pod, in µs after the fault; undefined if the pod is not a
   * replacement.
   */
  milestonesOfPod(pod: number): readonly Milestone<CapacityStage>[] | undefined;
}

/** A service and a centre are encoded as one key: service × CENTRES_END + centre. */
const CENTRES_END = 1_000;

export class RecoveryCauses {
  readonly #store: ClusterStore;
  /** When each list of endpoints was published. */
  readonly #published = new WeakMap<readonly number[], Micros>();
  readonly #proxyEndpoints = new Map<number, readonly number[]>();
  /** For each service, the endpoints before and after the most recent proxy sync. */
  readonly #synced = new Map<number, Sync>();
  /** The most recent routing change of the entry points, and its time. */
  #lastRoutingChange: { readonly path: PathChange; readonly atUs: Micros } | undefined;
  /** The causes of each rise in a success rate, by service and then by the time of the rise. */
  readonly #chains = new Map<number, Map<Micros, CauseChain>>();

  /** The syncs that gave a Service its only endpoint in a centre. */
  readonly #firstEndpoints: { readonly atUs: Micros; readonly pod: number; readonly readyUs: Micros }[] = [];

  /** With a load model, by service: its last rate in `reachable`, and the last rise of that rate. */
  readonly #reachableRates = new Map<number, number>();
  readonly #lastRises = new Map<number, { readonly via: number; readonly atUs: Micros }>();

  readonly #failedOverUs = new Map<number, Micros>();
  readonly #resumptions: Resumption[] = [];

  constructor(store: ClusterStore) {
    this.#store = store;
  }

  takeOver(warm: RecoveryCauses): void {
    this.#lastRoutingChange = warm.#lastRoutingChange;
    for (const [service, sync] of warm.#synced) this.#synced.set(service, sync);
    for (const [service, atUs] of warm.#failedOverUs) this.#failedOverUs.set(service, atUs);
  }

  /** Records when a service's EndpointSlices got this list of pods. */
  published(pods: readonly number[], now: Micros): void {
    this.#published.set(pods, now);
  }

  /** Records that the proxies of a centre now send the service's requests to these pods. */
  synced(service: number, centre: number, pods: readonly number[], now: Micros): void {
    const key = service * CENTRES_END + centre;
    const before = this.#proxyEndpoints.get(key) ?? [];
    const first = before.length === 0 && pods[0] !== undefined ? this.#store.pod(pods[0]) : undefined;
    if (first !== undefined)
      this.#firstEndpoints.push({ atUs: now, pod: first.id, readyUs: first.readyChangedUs });
    this.#synced.set(service, { before, after: pods, atUs: now });
    this.#proxyEndpoints.set(key, pods);
  }

  failedOver(services: readonly number[], now: Micros): void {
    for (const service of services) this.#failedOverUs.set(service, now);
  }

  connectionsResumed(resumption: Resumption): void {
    this.#resumptions.push(resumption);
  }

  /** Records a routing change of the entry points. */
  routingChanged(path: PathChange, now: Micros): void {
    this.#lastRoutingChange = { path, atUs: now };
  }

  /** Records the fraction of requests that reach their pods. A load model does not say through which service it rose. */
  reachable(service: number, rate: number, via: number, now: Micros): void {
    if (rate > (this.#reachableRates.get(service) ?? 0)) this.#lastRises.set(service, { via, atUs: now });
    this.#reachableRates.set(service, rate);
  }

  /**
   * Records a rise in the service's success rate. `via` is the service whose endpoints changed, which can be
   * another service that this one calls.
   */
  improved(service: number, cause: SuccessRateCause, now: Micros, via = service): void {
    const chains = this.#chains.getOrInsertComputed(service, () => new Map());
    const rise = this.#lastRises.get(service);
    const isOfRise = rise !== undefined && rise.atUs >= (this.#synced.get(service)?.atUs ?? 0);
    const changed = isOfRise ? rise.via : via;
    chains.set(now, {
      ...this.#chainOf(changed, cause),
      cause,
      failedOverUs: this.#failedOverUs.get(changed),
    });
  }

  #chainOf(service: number, cause: SuccessRateCause): Omit<CauseChain, "cause"> {
    // The load model reports a new success rate only at its next step, and without the original cause. The
    // later of the last routing change and the last proxy sync is therefore taken as the cause.
    const routingChangedUs = this.#lastRoutingChange?.atUs ?? -1;
    const isByEntryPoint =
      cause === "entry" ||
      (isOfLoadStep(cause) && routingChangedUs >= (this.#synced.get(service)?.atUs ?? 0));
    if (isByEntryPoint && this.#lastRoutingChange !== undefined) {
      const { path } = this.#lastRoutingChange;
      // A load balancer whose Service had no endpoint left was waiting for a new pod.
      if (path.targetsOf !== undefined && this.#synced.get(path.targetsOf)?.before.length === 0)
        return { ...this.#endpointsChain(path.targetsOf), path };
      if (path.service !== undefined) return this.#endpointsChain(path.service);
      // A location cannot pass its health checks before it has a pod. In one cluster, that sync is what they notice.
      const passedUs = path.milestones.find(({ stage }) => stage === "checks")?.atUs ?? -1;
      const added = this.#firstEndpoints.find(
        ({ atUs, pod }) =>
          atUs >= path.sinceUs &&
          atUs <= passedUs &&
          (atUs === path.sinceUs || this.#store.pod(pod).cluster !== undefined),
      );
      return { path, ...(added && { added }) };
    }
    return cause === "proxies" || isOfLoadStep(cause) || cause === "names"
      ? this.#endpointsChain(service)
      : {};
  }

  /**
   * Splits the recovery time that users saw (`rtoUs`) into stages, for a workload that backs these services.
   */
  breakdown(services: readonly number[], fault: FaultTimes, rtoUs: Micros): StageSpan<UserStage>[] {
    const atUs = fault.atUs + rtoUs;
    const chain = services
      .map((service) => this.#chains.get(service)?.get(atUs))
      .find((one) => one !== undefined);
    const milestones = milestonesOf(chain ?? { cause: "network" }, fault, rtoUs);
    const resumptions = this.#resumptions.filter(
      ({ routedUs, resumedUs }) => routedUs >= fault.atUs && resumedUs <= atUs,
    );
    return spansUpTo(withRouting(milestones, resumptions, fault), rtoUs);
  }

  /**
   * Returns the causes of the service's last proxy sync. The sync is attributed either to the removal of lost
   * pods or to the addition of a new pod, depending on which pod changed its state later.
   */
  #endpointsChain(service: number): Omit<CauseChain, "cause"> {
    const { before, after, atUs } = this.#synced.get(service) ?? { before: [], after: [], atUs: 0 };
    const [had, has] = [new Set(before), new Set(after)];
    let noticedUs: Micros | undefined;
    for (const id of before) {
      if (has.has(id)) continue;
      const pod = this.#store.pod(id);
      const at = pod.ready ? pod.deletingUs : pod.readyChangedUs;
      if (noticedUs === undefined || at > noticedUs) noticedUs = at;
    }
    let added: CauseChain["added"];
    for (const id of after) {
      if (had.has(id)) continue;
      const { readyChangedUs } = this.#store.pod(id);
      if (added === undefined || readyChangedUs > added.readyUs) added = { readyUs: readyChangedUs, pod: id };
    }
    const sliceUs = this.#published.get(after);
    const pod = after[0] ?? before[0];
    const cluster = pod === undefined ? undefined : this.#store.pod(pod).cluster;
    const head = { syncedUs: atUs, cluster, ...(sliceUs === undefined ? {} : { sliceUs }) };
    // If the sync removed some endpoints and kept others, the removal of the lost pods is what raised the
    // success rate, even if the same sync also added pods.
    const hasSurvivors = noticedUs !== undefined && before.some((id) => has.has(id));
    if (added !== undefined && !hasSurvivors && added.readyUs > (noticedUs ?? -1)) return { ...head, added };
    return noticedUs === undefined ? head : { ...head, noticedUs };
  }
}

/** Adds the wait for the routers and for TCP, either on a detour or after the repair. */
function withRouting(
  milestones: readonly Milestone<UserStage>[],
  resumptions: readonly Resumption[],
  { atUs, endedUs, targets }: FaultTimes,
): readonly Milestone<UserStage>[] {
  const repairedUs = endedUs ?? Infinity;
  const waitFor = (stage: UserStage, { routedUs, resumedUs }: Resumption): Milestone<UserStage>[] => [
    { stage, atUs: routedUs - atUs },
    { stage: "retransmitted", atUs: resumedUs - atUs },
  ];
  const isOfLinks = targets.every(({ kind }) => kind === "link");
  // A link that flaps may be bypassed only during a later failure.
  const bypass = resumptions.findLast(
    ({ routedUs, isDetour }) => isDetour && (isOfLinks || routedUs < repairedUs),
  );
  if (bypass !== undefined) {
    // Once a failed link is bypassed, nothing waits for its repair, even if that comes before the recovery.
    const others = milestones.filter(
      ({ stage }, index) => !isOfLinks || stage !== "repaired" || index === milestones.length - 1,
    );
    return [...waitFor("rerouted", bypass), ...others];
  }
  const late = resumptions.findLast(({ routedUs }) => routedUs > repairedUs);
  const waitsForRepair = milestones.some(({ stage }) => stage === "repaired");
  return late !== undefined && waitsForRepair ? [...waitFor("reconnected", late), ...milestones] : milestones;
}

function isOfLoadStep(cause: SuccessRateCause): boolean {
  return cause === "load" || cause === "step";
}

const LAST_STAGE = {
  proxies: "proxies",
  entry: "clients",
  serving: "podsReady",
  network: "repaired",
  load: "load",
  step: "inFlight",
  names: "names",
  address: "names",
  routes: "routes",
} as const satisfies Record<SuccessRateCause, UserStage>;

function milestonesOf(
  { cause, syncedUs, cluster = -1, sliceUs, noticedUs, added, path, failedOverUs = -1 }: CauseChain,
  { atUs, endedUs, leaders, otherClusters, milestonesOfPod }: FaultTimes,
  rtoUs: Micros,
): Milestone<UserStage>[] {
  const milestones: Milestone<UserStage>[] = [];
  const add = (stage: UserStage, at: Micros | undefined | null): void => {
    if (at !== undefined && at !== null && at - atUs <= rtoUs) milestones.push({ stage, atUs: at - atUs });
  };
  // Another cluster's endpoints wait neither for the repair nor for the elections.
  const isElsewhere = otherClusters?.includes(cluster) === true;
  if (failedOverUs > atUs) add("failover", failedOverUs);
  if (path !== undefined) {
    // If the change that the entry point reacted to happened after the fault, the recovery had to wait for
    // the repair, so the repair is a stage.
    if (path.sinceUs > atUs) add("repaired", endedUs);
    if (added !== undefined && added.readyUs > atUs) add("podsReady", added.readyUs);
    for (const { stage, atUs: at } of path.milestones) add(stage, at);
    // Without entry points, the last routing change can be a shift from before the fault.
    const last = path.milestones.findLast((one) => one.atUs >= atUs)?.stage ?? "clients";
    return [...milestones, { stage: isOfLoadStep(cause) ? LAST_STAGE[cause] : last, atUs: rtoUs }];
  }
  const replaced = added && milestonesOfPod(added.pod);
  if (replaced !== undefined) {
    // Of the replacement pod's stages, include only the detection of the failure and the repair. The other
    // stages are reported in the `capacity` breakdown.
    for (const { stage, atUs: at } of replaced)
      if (stage === "noticed" || stage === "repaired") add(stage, atUs + at);
  } else if (noticedUs === undefined && !isElsewhere) add("repaired", endedUs); // the original endpoints are back
  if (syncedUs !== undefined) {
    if (!isElsewhere) milestones.push(...leaders);
    add("noticed", noticedUs);
    add("podsReady", added?.readyUs);
    add(added === undefined && failedOverUs < (noticedUs ?? 0) ? "endpointsOut" : "endpointsIn", sliceUs);
    add("proxies", syncedUs);
  }
  return [...milestones, { stage: LAST_STAGE[cause], atUs: rtoUs }];
}
