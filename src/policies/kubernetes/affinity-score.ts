import type { InterPodAffinityArgs } from "../args.ts";
import { MAX_NODE_SCORE } from "../framework/plugin.ts";
import type { AffinityTerm, PodInfo, PodShape } from "../framework/pod-info.ts";
import type { NodeInfo, SchedulerView } from "../framework/view.ts";
import { selectsForIncoming } from "./affinity-filter.ts";
import type { AffinityRecord, ExistingTerm, PodRecords } from "./affinity-records.ts";
import type { DomainColumn } from "./topology-domains.ts";

/**
 * InterPodAffinity's PreScore state: the summed term weights per topology domain, for each topology key of a
 * matching term.
 */
export interface AffinityScoreState {
  readonly keys: readonly KeyWeights[];
}

/**
 * Sums the weights of the pod's preferred terms that match existing pods, and of the existing pods' preferred
 * and required terms that match the pod. Returns undefined if no term matches.
 */
export function sumAffinityWeights(
  view: SchedulerView,
  pod: PodInfo,
  args: InterPodAffinityArgs,
  records: PodRecords,
): AffinityScoreState | undefined {
  const { preferredAffinity, preferredAntiAffinity } = pod.shape;
  const hasPreferences = preferredAffinity.length > 0 || preferredAntiAffinity.length > 0;
  // Skipping here also ignores the weight of the existing pods' required affinity terms, as kube-scheduler
  // does.
  if (args.ignorePreferredTermsOfExistingPods && !hasPreferences) return undefined;
  const accumulator = new WeightAccumulator(view, pod.shape, records);
  const nodes = hasPreferences ? view.nodeOrder : view.nodesWithAffinityPods();
  for (const node of nodes) {
    const info = view.node(node);
    const pods = hasPreferences ? view.podsOn(node) : view.podsWithAffinityOn(node);
    for (const existing of pods) accumulator.add(existing.shape, info);
  }
  const keys = accumulator.keys.filter((key) => key.isTouched);
  return keys.length === 0 ? undefined : { keys };
}

/**
 * Returns the node's raw score, which is the sum of the weights of its topology domains. It may be negative.
 */
export function scoreAffinity(state: AffinityScoreState, view: SchedulerView, node: number): number {
  const info = view.node(node);
  const { keys } = state;
  let score = 0;
  for (let i = 0; i < keys.length; i++) score += (keys[i] as KeyWeights).on(info);
  return score;
}

/**
 * Maps [min, max] to [0, 100] in floating point and truncates, in upstream's order of operations. If all
 * scores are equal, they become 0.
 */
export function normalizeAffinity(scores: Float64Array): void {
  let min = Number.POSITIVE_INFINITY;
  let max = Number.NEGATIVE_INFINITY;
  for (const score of scores) {
    min = Math.min(min, score);
    max = Math.max(max, score);
  }
  const range = max - min;
  for (let i = 0; i < scores.length; i++) {
    scores[i] = range > 0 ? normalizedAffinity(scores[i] as number, min, range) : 0;
  }
}

/** Maps one raw score from [min, min + range] to an integer from 0 to 100. `range` must be above 0. */
export function normalizedAffinity(score: number, min: number, range: number): number {
  return Math.trunc(MAX_NODE_SCORE * ((score - min) / range));
}

/** The weights by domain for one topology key. */
class KeyWeights {
  readonly #domains: DomainColumn;
  #weights = new Float64Array(16);
  isTouched = false;

  constructor(domains: DomainColumn) {
    this.#domains = domains;
  }

  /** Returns the weight of the node's domain, or 0 if the node lacks the key. */
  on(info: NodeInfo): number {
    return this.#weights[this.#domains.of(info)] ?? 0;
  }

  /** Adds `weight` to the node's topology domain. It does nothing if the node lacks the topology key. */
  add(info: NodeInfo, weight: number): void {
    const domain = this.#domains.of(info);
    if (domain < 0) return;
    if (domain >= this.#weights.length) {
      const longer = new Float64Array(2 * Math.max(domain, this.#domains.size));
      longer.set(this.#weights);
      this.#weights = longer;
    }
    this.#weights[domain] = (this.#weights[domain] as number) + weight;
    this.isTouched = true;
  }
}

/**
 * The weights that one existing pod contributes through the incoming pod's preferred terms. There is one
 * entry for each topology key that has a matching term.
 */
type OwnWeights = readonly { readonly key: KeyWeights; readonly weight: number }[];

const NO_WEIGHTS: OwnWeights = [];

/** Accumulates the term weights of one attempt. */
class WeightAccumulator {
  readonly keys: KeyWeights[] = [];
  readonly #view: SchedulerView;
  readonly #records: PodRecords;
  readonly #incoming: AffinityRecord;
  readonly #keyByName = new Map<string, KeyWeights>();
  /**
   * Caches the weights from the incoming pod's preferred terms, indexed by the existing pod's
   * `AffinityRecord.labelSet`.
   */
  readonly #own: (OwnWeights | undefined)[];

  constructor(view: SchedulerView, incoming: PodShape, records: PodRecords) {
    this.#view = view;
    this.#records = records;
    this.#incoming = records.of(incoming, view);
    this.#own = new Array<OwnWeights | undefined>(records.labelSetCount).fill(undefined);
  }

  add(shape: PodShape, info: NodeInfo): void {
    const existing = this.#records.of(shape, this.#view);
    for (const { key, weight } of this.#own[existing.labelSet] ?? this.#ownWeights(existing))
      key.add(info, weight);
    const { scoring } = existing;
    for (let i = 0; i < scoring.length; i++) {
      const term = scoring[i] as ExistingTerm;
      if (term.matches(this.#incoming)) this.#key(term.term.topologyKey).add(info, term.weight);
    }
  }

  #ownWeights(existing: AffinityRecord): OwnWeights {
    const { preferredAffinity, preferredAntiAffinity } = this.#incoming.shape;
    const sums = new Map<KeyWeights, number>();
    const addTerm = (term: AffinityTerm, weight: number) => {
      if (!selectsForIncoming(term, existing.shape, existing.namespaceLabels)) return;
      const key = this.#key(term.topologyKey);
      sums.set(key, (sums.get(key) ?? 0) + weight);
    };
    for (const term of preferredAffinity) addTerm(term, term.weight);
    for (const term of preferredAntiAffinity) addTerm(term, -term.weight);
    const weights = sums.size === 0 ? NO_WEIGHTS : Array.from(sums, ([key, weight]) => ({ key, weight }));
    for (let labelSet = this.#own.length; labelSet < existing.labelSet; labelSet++)
      this.#own[labelSet] = undefined;
    this.#own[existing.labelSet] = weights;
    return weights;
  }

  #key(topologyKey: string): KeyWeights {
    let key = this.#keyByName.get(topologyKey);
    if (key === undefined) {
      key = new KeyWeights(this.#records.columns.column(topologyKey));
      this.#keyByName.set(topologyKey, key);
      this.keys.push(key);
    }
    return key;
  }
}
