import type { Labels } from "../../kube/api/metadata.ts";
import type { AffinityTerm, PodShape } from "../framework/pod-info.ts";
import type { SchedulerView } from "../framework/view.ts";
import type { TopologyDomains } from "./topology-domains.ts";

/** A pod affinity or anti-affinity term of an existing pod. It caches which incoming pods it selects. */
export class ExistingTerm {
  readonly term: AffinityTerm;
  /** What a match adds to the score. */
  readonly weight: number;
  /**
   * The cached results, indexed by the incoming pod's `AffinityRecord.labelSet`. 1 means no match, 2 means a
   * match, and 0 or a missing entry means not evaluated yet.
   */
  readonly #verdicts: number[] = [];

  constructor(term: AffinityTerm, weight: number) {
    this.term = term;
    this.weight = weight;
  }

  matches(incoming: AffinityRecord): boolean {
    const cached = this.#verdicts[incoming.labelSet] ?? 0;
    if (cached !== 0) return cached === 2;
    const verdict = this.term.matches(incoming.shape, incoming.namespaceLabels);
    for (let labelSet = this.#verdicts.length; labelSet < incoming.labelSet; labelSet++)
      this.#verdicts[labelSet] = 0;
    this.#verdicts[incoming.labelSet] = verdict ? 2 : 1;
    return verdict;
  }
}

/**
 * The data that InterPodAffinity's score needs about the pods of one shape. It is valid while the labels of
 * their namespace do not change.
 */
export interface AffinityRecord {
  readonly shape: PodShape;
  readonly namespaceLabels: Labels;
  /**
   * A small integer that is equal for pods with the same namespace and labels. No affinity term can
   * distinguish such pods.
   */
  readonly labelSet: number;
  /**
   * The pod's terms that affect the scores of other pods. Its required affinity terms come first, weighted
   * with hardPodAffinityWeight, and its preferred affinity and anti-affinity terms follow.
   */
  readonly scoring: readonly ExistingTerm[];
}

/**
 * Caches an {@link AffinityRecord} per pod shape for one plugin instance. With these, a term is evaluated
 * once per distinct combination of namespace and labels, instead of once per pair of pods in every attempt.
 * There are usually few such combinations, even if every pod has its own shape.
 */
export class PodRecords {
  readonly columns: TopologyDomains;
  readonly #hardPodAffinityWeight: number;
  /**
   * Indexed by shape id. Different shapes may have the same id, so a record is valid only for the shape
   * object that it names.
   */
  readonly #records: (AffinityRecord | undefined)[] = [];
  /**
   * The `labelSet` ids, keyed by the namespace's labels object and then by the namespace's name and the pod's
   * labels.
   */
  readonly #labelSets = new WeakMap<Labels, Map<string, number>>();
  #labelSetCount = 0;

  constructor(columns: TopologyDomains, hardPodAffinityWeight: number) {
    this.columns = columns;
    this.#hardPodAffinityWeight = hardPodAffinityWeight;
  }

  /** The number of label set ids assigned so far. */
  get labelSetCount(): number {
    return this.#labelSetCount;
  }

  of(shape: PodShape, view: SchedulerView): AffinityRecord {
    const namespaceLabels = view.namespaceLabels(shape.namespace);
    const cached = this.#records[shape.id];
    if (cached !== undefined && cached.shape === shape && cached.namespaceLabels === namespaceLabels)
      return cached;
    const record = {
      shape,
      namespaceLabels,
      labelSet: this.#labelSetOf(shape, namespaceLabels),
      scoring: scoringTerms(shape, this.#hardPodAffinityWeight),
    };
    for (let id = this.#records.length; id < shape.id; id++) this.#records[id] = undefined;
    this.#records[shape.id] = record;
    return record;
  }

  #labelSetOf(shape: PodShape, namespaceLabels: Labels): number {
    const labelSets = this.#labelSets.getOrInsertComputed(namespaceLabels, () => new Map());
    const labels = Object.entries(shape.labels).sort(([a], [b]) => (a < b ? -1 : 1));
    const key = JSON.stringify([shape.namespace, labels]);
    return labelSets.getOrInsertComputed(key, () => this.#labelSetCount++);
  }
}

function scoringTerms(shape: PodShape, hardWeight: number): ExistingTerm[] {
  return [
    ...(hardWeight > 0 ? shape.requiredAffinity.map((term) => new ExistingTerm(term, hardWeight)) : []),
    ...shape.preferredAffinity.map((term) => new ExistingTerm(term, term.weight)),
    ...shape.preferredAntiAffinity.map((term) => new ExistingTerm(term, -term.weight)),
  ];
}
