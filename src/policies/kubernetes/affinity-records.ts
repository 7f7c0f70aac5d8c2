import type { Labels } from "../../kube/api/objects.js";
import type { AffinityTerm, PodShape, SchedulerView } from "../framework/types.js";
import type { TopologyDomains } from "./topology-domains.js";

/** A term of an existing pod that may select an incoming pod, with its cached results. */
export class ExistingTerm {
  readonly term: AffinityTerm;
  /** What a match adds to the score. */
  readonly weight: number;
  /**
   * By label set of the incoming pod: 1 for no match, 2 for a match, and 0 or missing if not evaluated yet.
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
 * What affinity terms can see of the pods of one shape. It is valid while the namespace's labels do not
 * change.
 */
export interface AffinityRecord {
  readonly shape: PodShape;
  readonly namespaceLabels: Labels;
  /** A dense id that is equal for pods with the same namespace and labels, which no term can distinguish. */
  readonly labelSet: number;
  /**
   * The terms that contribute to scores: required affinity with hardPodAffinityWeight, then preferred
   * affinity and anti-affinity.
   */
  readonly scoring: readonly ExistingTerm[];
}

/**
 * The records of one plugin instance. They let a term be evaluated once per label set, instead of once per
 * pair of pods in every attempt. There are few distinct label sets even if every pod has its own shape.
 */
export class PodRecords {
  readonly columns: TopologyDomains;
  readonly #hardPodAffinityWeight: number;
  /**
   * Indexed by shape id. Different shapes may have the same id, so a record is valid only for the shape
   * object that it names.
   */
  readonly #records: (AffinityRecord | undefined)[] = [];
  /** Label set ids, keyed by the namespace's labels object and then by namespace and pod labels. */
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
    let labelSets = this.#labelSets.get(namespaceLabels);
    if (labelSets === undefined) {
      labelSets = new Map();
      this.#labelSets.set(namespaceLabels, labelSets);
    }
    const labels = Object.entries(shape.labels).sort(([a], [b]) => (a < b ? -1 : 1));
    const key = JSON.stringify([shape.namespace, labels]);
    let labelSet = labelSets.get(key);
    if (labelSet === undefined) {
      labelSet = this.#labelSetCount++;
      labelSets.set(key, labelSet);
    }
    return labelSet;
  }
}

function scoringTerms(shape: PodShape, hardWeight: number): ExistingTerm[] {
  return [
    ...(hardWeight > 0 ? shape.requiredAffinity.map((term) => new ExistingTerm(term, hardWeight)) : []),
    ...shape.preferredAffinity.map((term) => new ExistingTerm(term, term.weight)),
    ...shape.preferredAntiAffinity.map((term) => new ExistingTerm(term, -term.weight)),
  ];
}
