/** What one workload lost to one occurrence of a failure, and how it comes back to all its replicas. */
import { type CapacityStage, type Milestone, spansUpTo } from "../../base/metrics/ledgers.js";
import type { CapacityLoss, StageName } from "../../base/metrics/replication.js";
import type { Micros } from "../../base/units/time.js";
import type { PodRecord } from "../store/records.js";

/** A milestone on a pod's way; all times here are in µs after the fault. */
type Way = Milestone<CapacityStage>[];

/** A lost pod or its replacement on the way back into service. */
interface Successor {
  readonly pod: PodRecord;
  /** Each stage counts once for each pod. */
  readonly passed: Set<StageName>;
  readonly way: Way;
  /** The part of the way that its predecessor went; another one goes on from there if this one ends early. */
  readonly inherited: Way;
}

export class WorkloadLoss {
  /** Pods on struck nodes that have neither come back nor gone. */
  readonly lost = new Map<number, PodRecord>();
  /** Lost pods that were ready endpoints when it struck and still are in the EndpointSlices. */
  readonly lostEndpoints = new Set<number>();
  readonly nodes = new Set<number>();
  readonly reached: Partial<Record<StageName, Micros>> = {};
  readonly #replacements = new Map<number, Successor>();
  /** Lost pods that are Ready again and not yet endpoints. */
  readonly #returning = new Map<number, Successor>();
  /** The ways of pods that went and have no replacement yet, in the order in which they went. */
  readonly #vacant: Way[] = [];
  #lostPods = 0;
  /** Gone, and nobody's to replace. */
  #forsaken = 0;
  /** When the last lost endpoint so far left the EndpointSlices. */
  #lastOutUs: Micros | undefined;
  /** When the last pod so far came back into service, and how. */
  #restored: { readonly atUs: Micros; readonly way: Way } | undefined;

  /** The fault takes a pod. */
  strike(pod: PodRecord): void {
    this.#lostPods++;
    this.lost.set(pod.id, pod);
    this.nodes.add(pod.node);
    if (pod.ready && pod.services.length > 0) this.lostEndpoints.add(pod.id);
  }

  /** Pods that are Ready still were not lost, as it turned out: nobody took them away. */
  spareReady(): void {
    for (const pod of [...this.lost.values()]) {
      if (!pod.ready || pod.deletingUs >= 0) continue;
      this.comeBack(pod, undefined, undefined);
      this.#lostPods--;
    }
  }

  /** A lost pod left the EndpointSlices; `endpointsOut` is when the last one did. */
  endpointOut(pod: number, atUs: Micros): void {
    this.#lastOutUs = atUs;
    this.#endpointSettled(pod);
  }

  /** A lost pod is in service again, as the API sees it; `atUs` undefined: it never was out of it. */
  comeBack(pod: PodRecord, atUs: Micros | undefined, repairedUs: Micros | undefined): void {
    this.lost.delete(pod.id);
    const kept = this.lostEndpoints.has(pod.id) || pod.services.length === 0;
    this.#endpointSettled(pod.id);
    if (![...this.lost.values()].some((other) => other.node === pod.node)) this.nodes.delete(pod.node);
    if (atUs === undefined) return;
    const way: Way = [
      ...(repairedUs === undefined ? [] : [{ stage: "repaired" as const, atUs: repairedUs }]),
      { stage: "ready", atUs },
    ];
    if (kept) this.#restored = { atUs, way };
    else this.#returning.set(pod.id, { pod, passed: new Set(["started"]), way, inherited: [] });
  }

  /** A pod counts for its owner no more. `noticedUs`: since when it had been marked not Ready. */
  end(pod: PodRecord, atUs: Micros, noticedUs: Micros | undefined): void {
    if (this.lost.delete(pod.id) || this.#returning.delete(pod.id)) {
      if (pod.owner.kind === "None") this.#forsaken++;
      else {
        const noticed = noticedUs === undefined ? [] : [{ stage: "noticed" as const, atUs: noticedUs }];
        this.#vacant.push([...noticed, { stage: "decided", atUs }]);
      }
    }
    const replacement = this.#replacements.get(pod.id);
    if (replacement === undefined || isDone(replacement)) return;
    this.#replacements.delete(pod.id);
    this.#vacant.unshift(replacement.inherited);
  }

  /** A new pod of the workload: a replacement, if one is due. `repairedUs`: the fault is over since then. */
  create(pod: PodRecord, atUs: Micros, repairedUs: Micros | undefined): void {
    const inherited = this.#vacant.shift();
    if (inherited === undefined) return;
    const way = [...inherited];
    // Between the decision and the new pod the old one had to go, which took its node's return.
    const decidedUs = inherited.at(-1)?.atUs ?? 0;
    if (repairedUs !== undefined && repairedUs > decidedUs) way.push({ stage: "repaired", atUs: repairedUs });
    way.push({ stage: "created", atUs });
    this.#replacements.set(pod.id, { pod, passed: new Set(), way, inherited });
    this.reached.replacementCreated = atUs;
  }

  /** A replacement's containers run. */
  containersRun(pod: number, atUs: Micros): void {
    this.#replacements.get(pod)?.way.push({ stage: "started", atUs });
  }

  /** A replacement got further: the last one to do so counts. */
  reach(pod: number, stage: "scheduled" | "started" | "endpointsIn", atUs: Micros): void {
    const successor = this.#replacements.get(pod) ?? this.#returning.get(pod);
    if (successor === undefined || successor.passed.has(stage)) return;
    successor.passed.add(stage);
    successor.way.push({ stage: stage === "started" ? "ready" : stage, atUs });
    if (this.#replacements.has(pod)) this.reached[stage] = atUs;
    if (!isDone(successor)) return;
    this.#restored = { atUs, way: successor.way };
    this.#returning.delete(pod);
  }

  /** Pods on their way back into service that no proxy sends requests to yet, ascending. */
  get awaited(): number[] {
    const waits = ([, { passed }]: [number, Successor]): boolean => !passed.has("endpointsIn");
    const pods = [...this.#replacements, ...this.#returning].filter(waits).map(([pod]) => pod);
    return pods.sort((a, b) => a - b);
  }

  /** All that was lost is back or replaced. */
  get isWhole(): boolean {
    return this.#missing() === 0;
  }

  /** The way of a replacement so far; undefined: the pod is none. */
  wayOf(pod: number): readonly Milestone<CapacityStage>[] | undefined {
    return this.#replacements.get(pod)?.way;
  }

  /** `leaders`: the way to new leaders, where the fault took them. */
  capacity(leaders: readonly Milestone<CapacityStage>[]): CapacityLoss {
    const missingPods = this.#missing() + this.#forsaken;
    const fullUs = missingPods > 0 ? null : (this.#restored?.atUs ?? 0);
    const { way } = this.#restored ?? { way: [] };
    return {
      lostPods: this.#lostPods,
      missingPods,
      fullUs,
      spans: fullUs === null ? [] : spansUpTo([...leaders, ...way], fullUs),
    };
  }

  #missing(): number {
    let missing = this.lost.size + this.#returning.size + this.#vacant.length;
    for (const replacement of this.#replacements.values()) if (!isDone(replacement)) missing++;
    return missing;
  }

  #endpointSettled(pod: number): void {
    if (!this.lostEndpoints.delete(pod) || this.lostEndpoints.size > 0) return;
    if (this.#lastOutUs !== undefined) this.reached.endpointsOut ??= this.#lastOutUs;
  }
}

function isDone({ pod, passed }: Successor): boolean {
  return passed.has("started") && (pod.services.length === 0 || passed.has("endpointsIn"));
}
