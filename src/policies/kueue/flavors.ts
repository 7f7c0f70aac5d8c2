/**
 * Chooses a flavor for each resource of a Workload (pkg/scheduler/flavorassigner). For each pod set and
 * resource group, a scan grades the flavors in their listed order until one is good enough to stop at.
 */
import type { ClusterQueue, PodSetAssignment, ResourceFlavor, ResourceGroup } from "../../kube/api/kueue.ts";
import type { PodSpec } from "../../kube/api/pods.ts";
import { isTolerated } from "../../kube/api/tolerations.ts";
import { compileRequiredNodeAffinity } from "../framework/node-selector.ts";
import { amountText } from "./amount-text.ts";
import { classicalVictims } from "./classical-preemption.ts";
import { PODS } from "./demand.ts";
import { fairVictims } from "./fair-preemption.ts";
import type { Amounts } from "./quota-tree.ts";
import type { Head, PodSetRequest, QueueState, ScanPositions, Victim, VictimSearch } from "./types.ts";
import { without } from "./victims.ts";

export interface Assignment {
  readonly mode: "Fit" | "Preempt" | "NoFit";
  /** The pod sets that got flavors. */
  readonly podSets: readonly PodSetAssignment[];
  readonly usage: Amounts;
  /** The pairs in which the usage is not available. */
  readonly contested: readonly number[];
  readonly borrowingLevel: number;
  /** Kueue's explanation of what does not fit. */
  readonly message: string;
  /** The quotas that the message names. */
  readonly shortages: readonly Shortage[];
  /** Set if a scan stopped before the last flavor. */
  readonly nextScan: ScanPositions | undefined;
}

export interface Shortage {
  readonly pair: number;
  /** Whether the request would not fit even if all quota were unused. */
  readonly exceedsCapacity: boolean;
}

/** One reason why a flavor does not fit. */
interface Note {
  readonly text: string;
  readonly shortage?: Shortage;
}

/** From worst to best. PREEMPT needs victims in the Workload's own queue, and RECLAIM only in others. */
const [NO_FIT, NO_CANDIDATES, PREEMPT, RECLAIM, FIT] = [0, 1, 2, 3, 4];

interface Rating {
  readonly grade: number;
  readonly level: number;
}

interface Choice extends Rating {
  readonly flavor: string;
  readonly resource: string;
  readonly pair: number;
  readonly amount: number;
}

interface Scan {
  /** Empty if no flavor is possible. */
  readonly choices: readonly Choice[];
  readonly notes: readonly Note[];
  /** The flavor at which the next attempt starts. */
  readonly next: number;
}

type Requests = readonly (readonly [resource: string, amount: number])[];

export function findVictims(search: VictimSearch): Victim[] {
  return search.state.fairSharing.length > 0 ? fairVictims(search) : classicalVictims(search);
}

/** `counts` has the number of pods of each pod set. */
export function assignFlavors(head: Head, counts: readonly number[], state: QueueState): Assignment {
  const usage = new Map<number, number>();
  const assigner = new Assigner(head, state, usage);
  const podSets: PodSetAssignment[] = [];
  const chosen: Choice[] = [];
  const messages: string[] = [];
  const shortages: Shortage[] = [];
  const positions: ReadonlyMap<string, number>[] = [];
  for (const [index, podSet] of head.workload.demand.podSets.entries()) {
    const count = counts[index] ?? podSet.count;
    const scans = assigner.scansOf(podSet, count, head.workload.scan?.next[index]);
    const notes = scans.flatMap((scan) => scan.notes);
    const texts = notes.map(({ text }) => text).sort();
    shortages.push(...notes.flatMap(({ shortage }) => shortage ?? []));
    if (notes.length > 0)
      messages.push(`couldn't assign flavors to pod set ${podSet.name}: ${texts.join(", ")}`);
    if (scans[0]?.choices.length === 0) break;
    const choices = scans.flatMap((scan) => scan.choices);
    for (const { pair, amount } of choices) usage.set(pair, (usage.get(pair) ?? 0) + amount);
    chosen.push(...choices);
    podSets.push({ count, flavors: Object.fromEntries(choices.map((one) => [one.resource, one.flavor])) });
    positions.push(new Map(scans.flatMap((scan) => scan.choices.map((one) => [one.resource, scan.next]))));
  }
  const contested = chosen.filter(({ grade }) => grade !== FIT).map(({ pair }) => pair);
  const isUnfinished = positions.some((next) => [...next.values()].some((index) => index > 0));
  return {
    mode: podSets.length < counts.length ? "NoFit" : contested.length > 0 ? "Preempt" : "Fit",
    podSets,
    usage,
    contested,
    borrowingLevel: Math.max(0, ...chosen.map(({ level }) => level)),
    message: messages.join("; "),
    shortages,
    nextScan: isUnfinished ? positions : undefined,
  };
}

class Assigner {
  readonly #head: Head;
  readonly #state: QueueState;
  /** What the earlier pod sets of the Workload have taken. */
  readonly #taken: Amounts;

  constructor(head: Head, state: QueueState, taken: Amounts) {
    this.#head = head;
    this.#state = state;
    this.#taken = taken;
  }

  /** Returns a scan for each resource group that the pod set uses, or only the first scan that fails. */
  scansOf(podSet: PodSetRequest, count: number, starts: ReadonlyMap<string, number> | undefined): Scan[] {
    const requests = podSet.perPod.map(([resource, amount]) => [resource, amount * count] as const);
    const scans = new Map<ResourceGroup, Scan>();
    for (const [resource, amount] of requests) {
      const group = this.#head.queue.spec.resourceGroups.find((one) =>
        one.coveredResources.includes(resource),
      );
      if (group === undefined) {
        if (amount === 0 || resource === PODS) continue;
        return [
          { choices: [], notes: [{ text: `resource ${resource} unavailable in ClusterQueue` }], next: 0 },
        ];
      }
      if (scans.has(group)) continue;
      const covered = requests.filter(([name]) => group.coveredResources.includes(name));
      const scan = this.#scan(group, starts?.get(resource) ?? 0, podSet.spec, covered);
      if (scan.choices.length === 0) return [scan];
      scans.set(group, scan);
    }
    return [...scans.values()];
  }

  #scan({ flavors }: ResourceGroup, start: number, pod: PodSpec, requests: Requests): Scan {
    const fungibility = this.#head.queue.spec.flavorFungibility;
    const notes: Note[] = [];
    let best: { rating: Rating; choices: Choice[] } = { rating: { grade: NO_FIT, level: 0 }, choices: [] };
    let next = 0;
    for (const [index, { name }] of flavors.entries()) {
      if (index < start) continue;
      const flavor = this.#state.flavors.get(name);
      const mismatch = flavor === undefined ? `flavor ${name} not found` : flavorMismatch(flavor, pod);
      if (mismatch !== undefined) {
        notes.push({ text: mismatch });
        continue;
      }
      const choices = requests.map(([resource, amount]) => this.#choice(name, resource, amount, notes));
      const rating = choices.reduce((worst, one) => (isBetter(worst, one, fungibility) ? one : worst));
      const stops = mayStopAt(rating, fungibility);
      if (stops || isBetter(rating, best.rating, fungibility)) best = { rating, choices };
      if (stops) {
        next = (index + 1) % flavors.length;
        break;
      }
    }
    return { choices: best.choices, notes: best.rating.grade === FIT ? [] : notes, next };
  }

  /** Grades one resource in one flavor, and adds the reason to `notes` if it does not fit (fitsResourceQuota). */
  #choice(flavor: string, resource: string, amount: number, notes: Note[]): Choice {
    const { node, spec } = this.#head.queue;
    const pair = this.#state.pairs.idOf(flavor, resource);
    const quota = node.quota(pair);
    const taken = this.#taken.get(pair) ?? 0;
    const total = taken + amount;
    const rated = (grade: number): Choice => ({
      flavor,
      resource,
      pair,
      amount,
      grade,
      level: quota.lenderOf(total).height,
    });
    const text = (value: number): string => amountText(resource, value);
    if (total > quota.capacity) {
      notes.push({
        text: `insufficient quota for ${resource} in flavor ${flavor}, previously considered podsets requests (${text(taken)}) + current podset request (${text(amount)}) > maximum capacity (${text(quota.capacity)})`,
        shortage: { pair, exceedsCapacity: true },
      });
      return rated(NO_FIT);
    }
    if (total <= quota.available) return rated(FIT);
    notes.push({
      text: `insufficient unused quota for ${resource} in flavor ${flavor}, ${text(total - quota.available)} more needed`,
      shortage: { pair, exceedsCapacity: false },
    });
    const mayPreempt =
      total <= quota.nominal ||
      quota.lenderOf(total).parent !== undefined ||
      spec.borrowWithinCohort !== undefined ||
      (this.#state.fairSharing.length > 0 && spec.reclaimWithinCohort !== "Never");
    if (!mayPreempt) return rated(NO_FIT);
    const search = {
      workload: this.#head.workload,
      queue: this.#head.queue,
      state: this.#state,
      requests: new Map([[pair, total]]),
      contested: [pair],
    };
    const victims = findVictims(search).map(({ workload }) => workload);
    if (victims.length === 0) return rated(NO_CANDIDATES);
    const grade = victims.some(({ queue }) => queue === this.#head.queue) ? PREEMPT : RECLAIM;
    return without(victims, () => rated(grade));
  }
}

type Fungibility = ClusterQueue["flavorFungibility"];

function isBetter(a: Rating, b: Rating, { preference }: Fungibility): boolean {
  if (a.grade === NO_FIT || b.grade === NO_FIT) return a.grade > b.grade;
  const isGradeFirst =
    preference === "BorrowingOverPreemption" || a.grade === NO_CANDIDATES || b.grade === NO_CANDIDATES;
  const [byGrade, byLevel] = [a.grade - b.grade, b.level - a.level];
  return (isGradeFirst ? byGrade || byLevel : byLevel || byGrade) > 0;
}

function mayStopAt({ grade, level }: Rating, { whenCanBorrow, whenCanPreempt }: Fungibility): boolean {
  if (grade <= NO_CANDIDATES || (grade !== FIT && whenCanPreempt === "TryNextFlavor")) return false;
  return level === 0 || whenCanBorrow !== "TryNextFlavor";
}

/** Returns why the pod cannot run on the flavor's nodes. Only the label keys that the flavor defines count. */
export function flavorMismatch(flavor: ResourceFlavor, pod: PodSpec): string | undefined {
  const { metadata, nodeLabels: labels, nodeTaints, tolerations } = flavor;
  const taint = nodeTaints.find(
    (one) =>
      one.effect !== "PreferNoSchedule" &&
      !isTolerated(pod.tolerations, one) &&
      !isTolerated(tolerations, one),
  );
  if (taint !== undefined) {
    return `untolerated taint {${taint.key} ${taint.value} ${taint.effect} <nil>} in flavor ${metadata.name}`;
  }
  const selector = Object.entries(pod.nodeSelector).filter(([key]) => Object.hasOwn(labels, key));
  const required = (pod.affinity?.nodeAffinity?.required ?? []).map(({ matchExpressions }) => ({
    matchExpressions: matchExpressions.filter(({ key }) => Object.hasOwn(labels, key)),
    matchFields: [],
  }));
  const isRestricted = required.length > 0 && required.every((term) => term.matchExpressions.length > 0);
  const affinity = isRestricted ? { required, preferred: [] } : undefined;
  const matches = compileRequiredNodeAffinity(Object.fromEntries(selector), affinity);
  const node = { id: 0, name: "", labels, taints: [], unschedulable: false, images: [] };
  return (matches?.(node) ?? true) ? undefined : `flavor ${metadata.name} doesn't match node affinity`;
}
