/**
 * Works out which existing pods matter to InterPodAffinity for an incoming pod. These are the pods that the
 * incoming pod's terms select, and the pods whose terms select the incoming pod. Pods with the same namespace
 * and labels are tested together, as one `PodClass`. The result is an `AffinityPlan`, which is cached and
 * extended as pods with new labels or terms appear.
 */
import { LABEL_HOSTNAME } from "../../../topology/topology.ts";
import type { InterPodAffinityArgs } from "../../args.ts";
import type { AffinityTerm, PodShape } from "../../framework/pod-info.ts";
import { matchesAll, selectsForIncoming } from "../../kubernetes/affinity-filter.ts";
import type { ClusterGroups } from "../cluster-groups.ts";
import type { PodClass } from "../pod-class.ts";
import { ClassSelection } from "../pod-classes.ts";
import { ShapeMap } from "../shape-map.ts";

/**
 * A pod affinity or anti-affinity term together with the existing pods that trigger it. `classes` returns
 * those pods as sets with the same namespace and labels. The term applies in the domains of `topologyKey`
 * that contain such a pod.
 */
export interface TermMatch {
  readonly topologyKey: string;
  readonly weight: number;
  readonly classes: () => readonly PodClass[];
}

/**
 * The pod affinity and anti-affinity terms that apply to incoming pods with the same spec. It includes their
 * own terms and the terms of existing pods.
 */
export interface AffinityPlan {
  /**
   * The `ClusterGroups.namespacesVersion` at which this object was built. The object is rebuilt when a
   * namespace's labels change.
   */
  readonly namespacesVersion: number;
  readonly matchesOwnAffinity: boolean;
  /**
   * One entry per topology key of the pod's required affinity terms. Each entry lists the existing pods that
   * match all of the required affinity terms.
   */
  readonly affinity: readonly TermMatch[];
  readonly antiAffinity: readonly TermMatch[];
  readonly preferences: readonly TermMatch[];
  readonly existingAntiAffinity: readonly TermMatch[];
  readonly existingPreferences: readonly TermMatch[];
  /**
   * `ownKeys` are the topology keys of the incoming pod's terms. `existingKeys` are the keys of the existing
   * pods' terms that select the incoming pod. Neither list includes the hostname key.
   */
  readonly ownKeys: readonly string[];
  readonly existingKeys: readonly string[];
}

/**
 * The affinity terms of existing pods that select incoming pods with a given namespace and labels. The lists
 * grow when pods with new terms appear.
 */
interface ExistingTerms {
  readonly namespacesVersion: number;
  readonly existingAntiAffinity: TermMatch[];
  readonly existingPreferences: TermMatch[];
  readonly keys: string[];
  classesSeen: number;
}

export class AffinityPlans {
  readonly #args: InterPodAffinityArgs;
  /**
   * Caches the applicable terms, so that they are computed once for all pods with the same namespace, labels
   * and affinity terms.
   */
  readonly #plans = new WeakMap<PodClass, AffinityPlan>();
  readonly #existingTerms = new WeakMap<PodClass, ExistingTerms>();
  /**
   * Remembers the pod specs to which no affinity term applies. The value is the version (computed in {@link
   * of}) at which this was last checked.
   */
  readonly #unaffectedAt = new ShapeMap<number>();

  constructor(args: InterPodAffinityArgs) {
    this.#args = args;
  }

  /** Returns the affinity terms that apply to pods with this spec, or undefined if there are none. */
  of(groups: ClusterGroups, shape: PodShape): AffinityPlan | undefined {
    // Both numbers only increase, so their sum works as a version.
    const version = groups.namespacesVersion + groups.pods.withTerms.length;
    if (this.#unaffectedAt.get(shape) === version) return undefined;
    const plan = this.#planOf(groups, shape);
    if (hasRequiredTerms(plan) || plan.preferences.length + plan.existingPreferences.length > 0) return plan;
    this.#unaffectedAt.set(shape, version);
    return undefined;
  }

  #planOf(groups: ClusterGroups, shape: PodShape): AffinityPlan {
    const labels = groups.pods.of(shape, false);
    const planClass = groups.pods.withTermsOf(shape, false) ?? labels;
    let plan = this.#plans.get(planClass);
    if (plan?.namespacesVersion !== groups.namespacesVersion) {
      plan = planFor(groups, shape, this.#existingTermsOf(groups, labels));
      this.#plans.set(planClass, plan);
    }
    this.#collectNewTerms(groups, shape, this.#existingTermsOf(groups, labels));
    return plan;
  }

  #existingTermsOf({ namespacesVersion }: ClusterGroups, labels: PodClass): ExistingTerms {
    let existing = this.#existingTerms.get(labels);
    if (existing?.namespacesVersion !== namespacesVersion) {
      existing = {
        namespacesVersion,
        existingAntiAffinity: [],
        existingPreferences: [],
        keys: [],
        classesSeen: 0,
      };
      this.#existingTerms.set(labels, existing);
    }
    return existing;
  }

  /**
   * Checks the pods with new labels or affinity terms that have appeared since the last call. Each of their
   * terms that selects the incoming pod is added to `existing`.
   */
  #collectNewTerms(groups: ClusterGroups, incoming: PodShape, existing: ExistingTerms): void {
    const { pods: classes } = groups;
    if (existing.classesSeen === classes.withTerms.length) return;
    const labels = groups.cache.namespaceLabels(incoming.namespace);
    for (const pods of classes.withTermsAbout(incoming.labels, existing.classesSeen)) {
      const onlyThisClass = [pods];
      const addTerms = (
        to: TermMatch[],
        terms: readonly AffinityTerm[],
        weightOf: (term: AffinityTerm) => number,
      ) => {
        for (const term of terms) {
          if (!term.matches(incoming, labels)) continue;
          to.push({ topologyKey: term.topologyKey, weight: weightOf(term), classes: () => onlyThisClass });
          if (term.topologyKey !== LABEL_HOSTNAME && !existing.keys.includes(term.topologyKey))
            existing.keys.push(term.topologyKey);
        }
      };
      const { requiredAntiAffinity, requiredAffinity, preferredAffinity, preferredAntiAffinity } = pods.shape;
      addTerms(existing.existingAntiAffinity, requiredAntiAffinity, () => 1);
      const { hardPodAffinityWeight } = this.#args;
      if (hardPodAffinityWeight > 0)
        addTerms(existing.existingPreferences, requiredAffinity, () => hardPodAffinityWeight);
      addTerms(existing.existingPreferences, preferredAffinity, (term) => term.weight);
      addTerms(existing.existingPreferences, preferredAntiAffinity, (term) => -term.weight);
    }
    existing.classesSeen = classes.withTerms.length;
  }
}

/**
 * Returns true if a required affinity or anti-affinity term applies to the pod, so that the plugin may reject
 * nodes.
 */
export function hasRequiredTerms({ affinity, antiAffinity, existingAntiAffinity }: AffinityPlan): boolean {
  return affinity.length + antiAffinity.length + existingAntiAffinity.length > 0;
}

function planFor(
  groups: ClusterGroups,
  shape: PodShape,
  { existingAntiAffinity, existingPreferences, keys: existingKeys }: ExistingTerms,
): AffinityPlan {
  const { cache, pods } = groups;
  const labelsOf = (other: PodShape) => cache.namespaceLabels(other.namespace);
  const resolveTerm = (
    { topologyKey, weight }: Pick<TermMatch, "topologyKey" | "weight">,
    needed: readonly string[],
    test: (other: PodShape) => boolean,
  ): TermMatch => {
    const selection = new ClassSelection(needed, (candidate) => test(candidate.shape));
    return { topologyKey, weight, classes: () => selection.among(pods) };
  };
  const { requiredAffinity, requiredAntiAffinity, preferredAffinity, preferredAntiAffinity } = shape;
  const selecting = (term: AffinityTerm, weight: number) =>
    resolveTerm({ topologyKey: term.topologyKey, weight }, term.neededLabels, (other) =>
      selectsForIncoming(term, other, labelsOf(other)),
    );
  const neededByAll = requiredAffinity.flatMap((term) => term.neededLabels);
  return {
    namespacesVersion: groups.namespacesVersion,
    matchesOwnAffinity: matchesAll(requiredAffinity, shape, labelsOf(shape)),
    affinity: [...new Set(requiredAffinity.map(({ topologyKey }) => topologyKey))].map((topologyKey) =>
      resolveTerm({ topologyKey, weight: 1 }, neededByAll, (other) =>
        matchesAll(requiredAffinity, other, labelsOf(other)),
      ),
    ),
    antiAffinity: requiredAntiAffinity.map((term) => selecting(term, 1)),
    preferences: [
      ...preferredAffinity.map((term) => selecting(term, term.weight)),
      ...preferredAntiAffinity.map((term) => selecting(term, -term.weight)),
    ],
    existingAntiAffinity,
    existingPreferences,
    ownKeys: [requiredAffinity, requiredAntiAffinity, preferredAffinity, preferredAntiAffinity]
      .flatMap((terms) => terms.map(({ topologyKey }) => topologyKey))
      .filter((key) => key !== LABEL_HOSTNAME),
    existingKeys,
  };
}
