/**
 * GPU fragmentation as the fragmentation gradient descent (FGD) policy measures it (Weng et al., USENIX
 * ATC'23). It is the part of a node's free GPU capacity that the workload's common kinds of pod ("typical
 * pods") could not use, with each kind weighted by its frequency.
 */
import type { GpuNode, GpuPodDemand } from "./gpu-node.ts";

/**
 * A kind of pod that is common in the workload, defined by its CPU request, GPU request and allowed GPU
 * models.
 */
export interface TypicalPod extends GpuPodDemand {
  /** The allowed GPU models. An empty list allows any model. */
  readonly models: readonly string[];
  /**
   * How common this kind of pod is: its fraction of all pods whose kind is common in the workload, from 0 to
   * 1.
   */
  readonly share: number;
}

/** A kind of pod, with the number of such pods. */
export type CountedPod = Omit<TypicalPod, "share"> & { readonly count: number };

/** The most frequent kinds of pods count as typical until they cover this fraction of all pods. */
const TYPICAL_FRACTION = 0.95;

/**
 * Groups the pods into kinds with equal CPU and GPU demands, and returns the most frequent kinds that
 * together make up at least 95 % of the pods. Among equally frequent kinds, the larger one comes first (by
 * CPU, amount per card, number of cards, then GPU models).
 */
export function typicalPodsOf(pods: Iterable<CountedPod>): TypicalPod[] {
  const kinds = new Map<string, CountedPod>();
  let total = 0;
  for (const pod of pods) {
    const key = [pod.cpuMilli, pod.gpuMilli, pod.gpus, pod.models.join("|")].join("/");
    kinds.set(key, { ...pod, count: (kinds.get(key)?.count ?? 0) + pod.count });
    total += pod.count;
  }
  const sorted = [...kinds.values()].sort(
    (a, b) =>
      b.count - a.count ||
      b.cpuMilli - a.cpuMilli ||
      b.gpuMilli - a.gpuMilli ||
      b.gpus - a.gpus ||
      (a.models.join("|") < b.models.join("|") ? 1 : -1),
  );
  const typical: CountedPod[] = [];
  let covered = 0;
  for (const kind of sorted) {
    if (covered >= TYPICAL_FRACTION * total) break;
    typical.push(kind);
    covered += kind.count;
  }
  // The division is done in two steps, as in the published implementation, because a different floating-point
  // rounding could change a score. See `Fragmentation.of`.
  return typical.map(({ count, ...kind }) => ({
    ...kind,
    share: typical.length === sorted.length ? count / total : count / total / (covered / total),
  }));
}

/**
 * The reasons why free GPU capacity is of no use to a typical pod, in the order in which the published values
 * are summed:
 *
 * - Neither GPU nor CPU is sufficient.
 * - The GPUs are not sufficient, or some cards are too full.
 * - The CPU is not sufficient.
 * - The pod needs no GPU, and fits.
 * - The pod needs no GPU, and does not fit.
 * - The GPU model is not allowed.
 */
const LACKS_BOTH = 0;
const LACKS_GPU = 1;
const LACKS_CPU = 2;
const WANTS_NONE = 3;
const WANTS_NONE_LACKS_CPU = 4;
const OTHER_MODEL = 5;
const CAUSES = 6;

/** The fields of a node that {@link Fragmentation.of} reads. */
export type GpuFree = Pick<GpuNode, "cpuFreeMilli" | "free" | "freeMilli" | "model">;

/**
 * Measures how much of a node's free GPU capacity is unusable for the kinds of pod that are common in the
 * workload.
 */
export class Fragmentation {
  readonly #cpuMilli: Float64Array;
  readonly #gpus: Int32Array;
  readonly #weights: Float64Array;
  /**
   * For each of the workload's common kinds of pod, the index in `#cardAmounts` of the amount that it needs
   * on each GPU card.
   */
  readonly #cardAmountIndex: Int32Array;
  /**
   * The distinct amounts that the workload's common kinds of pod request on one GPU card, in thousandths of a
   * GPU.
   */
  readonly #cardAmounts: Int32Array;
  readonly #typical: readonly TypicalPod[];
  /**
   * Caches which of the workload's common kinds of pod may run on each GPU model. The key is the model. In
   * the value, entry i is 1 if pods of the kind `#typical[i]` accept that model, and 0 otherwise.
   */
  readonly #allowed = new Map<string, Uint8Array>();
  /**
   * Two reused buffers that describe the node being measured, with one entry per requested amount in
   * `#cardAmounts`. `#fitting[i]` is the number of GPU cards that have at least `#cardAmounts[i]` free.
   * `#tooFull[i]` is the total free capacity of the remaining cards.
   */
  readonly #fitting: Int32Array;
  readonly #tooFull: Int32Array;
  readonly #lost = new Float64Array(CAUSES);

  constructor(typical: readonly TypicalPod[]) {
    const cardAmounts = [...new Set(typical.map(({ gpuMilli }) => gpuMilli))];
    this.#typical = typical;
    this.#cpuMilli = Float64Array.from(typical, ({ cpuMilli }) => cpuMilli);
    this.#gpus = Int32Array.from(typical, ({ gpus }) => gpus);
    this.#weights = Float64Array.from(typical, ({ share }) => share);
    this.#cardAmountIndex = Int32Array.from(typical, ({ gpuMilli }) => cardAmounts.indexOf(gpuMilli));
    this.#cardAmounts = Int32Array.from(cardAmounts);
    this.#fitting = new Int32Array(cardAmounts.length);
    this.#tooFull = new Int32Array(cardAmounts.length);
  }

  /**
   * Returns the node's fragmentation: the free GPU capacity, in thousandths of a GPU, that the workload's
   * common kinds of pod cannot use, weighted by their frequencies. For a GPU pod that fits on the node, only
   * the cards that are too full for it count as unusable. For any other pod, all free GPU capacity does.
   *
   * The values are summed by cause first, as in the published implementation. Scores are truncated to
   * integers, so a different floating-point rounding could change the result.
   */
  of({ cpuFreeMilli, free, freeMilli, model }: GpuFree): number {
    this.#countCards(free);
    const allowed = this.#allowedOn(model);
    const lost = this.#lost.fill(0);
    for (let pod = 0; pod < allowed.length; pod++) {
      const weight = this.#weights[pod] as number;
      const gpus = this.#gpus[pod] as number;
      const cpuFits = cpuFreeMilli >= (this.#cpuMilli[pod] as number);
      let cause: number;
      let amount = freeMilli;
      if (gpus === 0) cause = cpuFits ? WANTS_NONE : WANTS_NONE_LACKS_CPU;
      else if (allowed[pod] === 0) cause = OTHER_MODEL;
      else if ((this.#fitting[this.#cardAmountIndex[pod] as number] as number) < gpus) {
        cause = cpuFits ? LACKS_GPU : LACKS_BOTH;
      } else if (cpuFits) {
        cause = LACKS_GPU;
        amount = this.#tooFull[this.#cardAmountIndex[pod] as number] as number;
      } else cause = LACKS_CPU;
      lost[cause] = (lost[cause] as number) + weight * amount;
    }
    let sum = 0;
    for (let cause = 0; cause < CAUSES; cause++) sum += lost[cause] as number;
    return sum;
  }

  #countCards(free: ArrayLike<number>): void {
    for (let index = 0; index < this.#cardAmounts.length; index++) {
      const wanted = this.#cardAmounts[index] as number;
      let fitting = 0;
      let tooFull = 0;
      for (let card = 0; card < free.length; card++) {
        const left = free[card] as number;
        if (left >= wanted) fitting++;
        else tooFull += left;
      }
      this.#fitting[index] = fitting;
      this.#tooFull[index] = tooFull;
    }
  }

  #allowedOn(model: string): Uint8Array {
    return this.#allowed.getOrInsertComputed(model, () =>
      Uint8Array.from(this.#typical, ({ models }) => (models.length === 0 || models.includes(model) ? 1 : 0)),
    );
  }
}
