/**
 * Tracks the pods that one workload lost to one occurrence of a failure, until all its replicas are back.
 *
 * Kubernetes does not link a new pod to the one that it replaces. Each lost pod that is deleted therefore
 * leaves a vacancy, and the workload's next new pod fills the oldest vacancy. Each pod records when it
 * reaches each stage (its milestones). The milestones of the last pod to return to service become the
 * `capacity` breakdown, which explains the time until all replicas were back.
 */
import { type CapacityStage, type Milestone, spansUpTo } from "../../base/metrics/recovery-breakdown.ts";
import type { CapacityLoss, StageName } from "../../base/metrics/replication.ts";
import type { Micros } from "../../base/units/time.ts";
import type { PodOwner, PodRecord } from "../store/records.ts";

/** The stages that a pod has reached. All times in this file are in µs after the fault. */
type Milestones = Milestone<CapacityStage>[];

/** A pod on its way back into service: either a lost pod that has come back, or a replacement. */
interface Successor {
  readonly pod: PodRecord;
  /** The stages already recorded, so that each counts only once for this pod. */
  readonly passed: Set<StageName>;
  readonly milestones: Milestones;
  /**
   * The milestones of the lost pod that this pod replaces. If this pod ends before it is in service, the next
   * replacement inherits them.
   */
  readonly inherited: Milestones;
}

export class WorkloadLoss {
  /** The pods on affected nodes that have neither come back nor ended. */
  readonly lost = new Map<number, PodRecord>();
  /** The lost pods that were ready endpoints when the fault began and are still in the EndpointSlices. */
  readonly lostEndpoints = new Set<number>();
  readonly nodes = new Set<number>();
  readonly reached: Partial<Record<StageName, Micros>> = {};
  readonly #replacements = new Map<number, Successor>();
  /** The lost pods that are Ready again but not yet endpoints. */
  readonly #returning = new Map<number, Successor>();
  /** The milestones of the pods that have ended and have no replacement yet, oldest first. */
  readonly #vacancies: Milestones[] = [];
  #lostPods = 0;
  /** The number of lost pods that have ended and have no controller to replace them. */
  #lostBarePods = 0;
  /** When a lost pod most recently left the EndpointSlices. */
  #lastOutUs: Micros | undefined;
  /** The time and the milestones of the pod that most recently returned to service. */
  #restored: { readonly atUs: Micros; readonly milestones: Milestones } | undefined;

  /** When the workload had all the pods that it wanted, although some lost pods had no successor in service. */
  #notNeededUs: Micros | undefined;
  /** The lost pods whose containers have stopped, with the time at which they started again, if they have. */
  readonly #restartedUs = new Map<number, Micros | undefined>();
  /** When the workload first had a Ready pod after the fault. It is 0 if one survived. */
  #firstPodUs: Micros | undefined;
  /** The controller of a lost pod, and the nodes of all of them. */
  owner: PodOwner = { kind: "None" };
  readonly lostNodes = new Set<number>();
  /** The clusters of the lost pods. A pod in another cluster replaces none of them. */
  readonly clusters = new Set<number | undefined>();
  /** Set if a whole cluster was lost: the Ready pods with which the others have taken over. */
  takeoverPods: number | undefined;
  /** At least this many more pods must become Ready before the workload can have all that it wants. */
  shortfallMin = 0;
  /** The latest time at which the shortfall can have fallen. */
  shortfallFellUs: Micros | undefined;

  readonly #becomesEndpoint: (pod: PodRecord) => boolean;

  /** `becomesEndpoint` returns whether a pod is in service only once it is an endpoint, and not when it is Ready. */
  constructor(becomesEndpoint: (pod: PodRecord) => boolean) {
    this.#becomesEndpoint = becomesEndpoint;
  }

  /** Records that the fault affects a pod. */
  markLost(pod: PodRecord): void {
    this.owner = pod.owner;
    this.lostNodes.add(pod.node);
    this.clusters.add(pod.cluster);
    this.#notNeededUs = undefined;
    this.#lostPods++;
    this.lost.set(pod.id, pod);
    this.nodes.add(pod.node);
    if (pod.ready && pod.services.length > 0) this.lostEndpoints.add(pod.id);
  }

  /** Records that a pod of the workload is Ready and works, whether or not it is the successor of a lost one. */
  podWorks(atUs: Micros): void {
    this.#firstPodUs = Math.min(atUs, this.#firstPodUs ?? atUs);
  }

  /** Stops counting as lost the pods that stayed Ready and were not deleted. */
  excludeReadyPods(): void {
    for (const pod of [...this.lost.values()]) {
      if (!pod.ready || pod.deletingUs >= 0) continue;
      this.markReturned(pod, undefined, undefined);
      this.#lostPods--;
    }
  }

  /**
   * Records that a lost pod left the EndpointSlices. The `endpointsOut` stage is reached when the last one
   * has left.
   */
  endpointOut(pod: number, atUs: Micros): void {
    this.#lastOutUs = atUs;
    this.#endpointSettled(pod);
  }

  /**
   * Records that a lost pod is Ready again in the API. `atUs` is undefined if it never stopped being Ready.
   */
  markReturned(pod: PodRecord, atUs: Micros | undefined, repairedUs: Micros | undefined): void {
    this.lost.delete(pod.id);
    this.podWorks(atUs ?? 0);
    const isInService = this.lostEndpoints.has(pod.id) || !this.#becomesEndpoint(pod);
    this.#endpointSettled(pod.id);
    if (![...this.lost.values()].some((other) => other.node === pod.node)) this.nodes.delete(pod.node);
    if (atUs === undefined) return;
    const milestones: Milestones = [
      ...(repairedUs === undefined ? [] : [{ stage: "repaired" as const, atUs: repairedUs }]),
      { stage: "ready", atUs },
    ];
    if (isInService) this.#restored = { atUs, milestones };
    else this.#returning.set(pod.id, { pod, passed: new Set(["started"]), milestones, inherited: [] });
  }

  /** Records that a pod no longer counts as a replica. `noticedUs` is when it was marked not Ready. */
  end(pod: PodRecord, atUs: Micros, noticedUs: Micros | undefined): void {
    if (this.lost.delete(pod.id) || this.#returning.delete(pod.id)) {
      if (pod.owner.kind === "None") this.#lostBarePods++;
      else {
        const noticed = noticedUs === undefined ? [] : [{ stage: "noticed" as const, atUs: noticedUs }];
        this.#vacancies.push([...noticed, { stage: "decided", atUs }]);
      }
    }
    const replacement = this.#replacements.get(pod.id);
    if (replacement === undefined || this.#isDone(replacement)) return;
    this.#replacements.delete(pod.id);
    this.#vacancies.unshift(replacement.inherited);
  }

  /**
   * Records a new pod, which counts as a replacement if a lost pod has ended and has none yet. `repairedUs`
   * is the time of the repair, if it has happened.
   */
  create(pod: PodRecord, atUs: Micros, repairedUs: Micros | undefined): void {
    const inherited = this.clusters.has(pod.cluster) ? this.#vacancies.shift() : undefined;
    if (inherited === undefined) return;
    const milestones = [...inherited];
    // If the repair came between the eviction and the new pod, the replacement had to wait for the old pod's
    // node to return.
    const decidedUs = inherited.at(-1)?.atUs ?? 0;
    if (repairedUs !== undefined && repairedUs > decidedUs)
      milestones.push({ stage: "repaired", atUs: repairedUs });
    milestones.push({ stage: "created", atUs });
    this.#replacements.set(pod.id, { pod, passed: new Set(), milestones, inherited });
    this.reached.replacementCreated = atUs;
    // The later stages are those of the last replacement too, which may never reach them.
    for (const stage of ["scheduled", "started", "endpointsIn"] as const) delete this.reached[stage];
  }

  /**
   * Records that a lost pod which has stayed Ready in the API is back, unless its containers are not running.
   * The status is stale in that case, because the control plane has not noticed the failure.
   */
  markStillReady(pod: PodRecord, repairedUs: Micros | undefined): void {
    const restartedUs = this.#restartedUs.get(pod.id);
    if (restartedUs !== undefined || !this.#restartedUs.has(pod.id))
      this.markReturned(pod, restartedUs, repairedUs);
  }

  containersStopped(pod: number): void {
    if (this.lost.has(pod)) this.#restartedUs.set(pod, undefined);
  }

  /** Whether some lost pod has no Ready successor, and may still need one. */
  get lacksReadyPods(): boolean {
    if (this.#notNeededUs !== undefined) return false;
    if (this.lost.size + this.#vacancies.length > 0) return true;
    for (const { passed } of this.#replacements.values()) if (!passed.has("started")) return true;
    return false;
  }

  /** Records that a pod got a node which the repair had brought back. It waited for that if it is older. */
  boundAfterRepair(pod: number, repairedUs: Micros | undefined): void {
    const milestones = this.#replacements.get(pod)?.milestones;
    if (repairedUs !== undefined && milestones?.every(({ atUs }) => atUs < repairedUs))
      milestones.push({ stage: "repaired", atUs: repairedUs });
  }

  /** Records how many more pods the workload wants than it has. */
  setShortfall(pods: number, atUs: Micros): void {
    this.shortfallMin = pods;
    if (pods === 0) this.#notNeededUs ??= atUs;
  }

  /** Records that the containers of a lost pod or of a replacement have started. */
  containersRun(pod: number, atUs: Micros): void {
    if (this.#restartedUs.has(pod)) this.#restartedUs.set(pod, atUs);
    this.#replacements.get(pod)?.milestones.push({ stage: "started", atUs });
  }

  /**
   * Records that a returning or replacement pod reached a stage. The workload's stage time is that of the
   * last replacement.
   */
  reach(pod: number, stage: "scheduled" | "started" | "endpointsIn", atUs: Micros): void {
    const successor = this.#replacements.get(pod) ?? this.#returning.get(pod);
    if (successor === undefined || successor.passed.has(stage)) return;
    successor.passed.add(stage);
    successor.milestones.push({ stage: stage === "started" ? "ready" : stage, atUs });
    if (this.#replacements.has(pod)) this.reached[stage] = atUs;
    if (!this.#isDone(successor)) return;
    this.#restored = { atUs, milestones: successor.milestones };
    this.#returning.delete(pod);
  }

  /**
   * The ids of the returning and replacement pods to which no proxy sends requests yet, in ascending order.
   */
  get podsAwaitingProxies(): number[] {
    const waits = ([, { passed }]: [number, Successor]): boolean => !passed.has("endpointsIn");
    const pods = [...this.#replacements, ...this.#returning].filter(waits).map(([pod]) => pod);
    return pods.sort((a, b) => a - b);
  }

  /** Whether all lost pods are back or replaced. */
  get isRecovered(): boolean {
    return this.#missing() === 0 || (this.#notNeededUs !== undefined && this.lost.size === 0);
  }

  /** Returns the milestones of a replacement so far; undefined if the pod is not a replacement. */
  milestonesOfPod(pod: number): readonly Milestone<CapacityStage>[] | undefined {
    return this.#replacements.get(pod)?.milestones;
  }

  /**
   * Returns how many pods the workload lost, and how long it took until all were back. `leaders` are the
   * stages that the control plane went through until it worked again. `shortfall` is the number of pods that
   * the workload lacks at the end of the run.
   */
  capacity(leaders: readonly Milestone<CapacityStage>[], shortfall: number): CapacityLoss {
    const atUs = this.#notNeededUs;
    if (atUs !== undefined && this.#lostPods > 0) {
      const spans = spansUpTo(
        this.takeoverPods === undefined
          ? [...leaders, { stage: "notNeeded", atUs }]
          : [{ stage: "takenOver", atUs }],
        atUs,
      );
      return { lostPods: this.#lostPods, missingPods: 0, fullUs: atUs, ...this.#stop(atUs), spans };
    }
    // Without a shortfall, a successor that is Ready but not yet an endpoint still counts as missing.
    const missingPods = Math.min(this.#missing(), Math.max(1, shortfall)) + this.#lostBarePods;
    const fullUs = missingPods > 0 ? null : (this.#restored?.atUs ?? 0);
    const { milestones } = this.#restored ?? { milestones: [] };
    return {
      lostPods: this.#lostPods,
      missingPods,
      fullUs,
      ...this.#stop(fullUs),
      spans: fullUs === null ? [] : spansUpTo([...leaders, ...milestones], fullUs),
    };
  }

  /** A workload that no longer wants any pod stops lacking one at `fullUs`. */
  #stop(fullUs: Micros | null): Pick<CapacityLoss, "firstPodUs"> {
    const firstPodUs = Math.min(this.#firstPodUs ?? Infinity, fullUs ?? Infinity);
    if (firstPodUs === 0) return {};
    return { firstPodUs: firstPodUs === Infinity ? null : firstPodUs };
  }

  #missing(): number {
    let missing = this.lost.size + this.#returning.size + this.#vacancies.length;
    for (const replacement of this.#replacements.values()) if (!this.#isDone(replacement)) missing++;
    return missing;
  }

  #isDone({ pod, passed }: Successor): boolean {
    return passed.has("started") && (passed.has("endpointsIn") || !this.#becomesEndpoint(pod));
  }

  #endpointSettled(pod: number): void {
    if (!this.lostEndpoints.delete(pod) || this.lostEndpoints.size > 0) return;
    if (this.#lastOutUs !== undefined) this.reached.endpointsOut ??= this.#lastOutUs;
  }
}
