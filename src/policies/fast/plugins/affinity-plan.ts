/** Which pods InterPodAffinity has to look for on behalf of a pod: by its own terms, and by those of others about it. */
import { LABEL_HOSTNAME } from "../../../topology/topology.js";
import type { InterPodAffinityArgs } from "../../args.js";
import { ShapeMemory } from "../../framework/shape-memory.js";
import type { AffinityTerm, PodShape } from "../../framework/types.js";
import { matchesAll, selectsForIncoming } from "../../kubernetes/affinity-filter.js";
import type { ClusterGroups } from "../cluster-groups.js";
import type { PodClass } from "../pod-class.js";
import { ClassSelection } from "../pod-classes.js";

/** Pods of some classes, in whose domains of the key something is so. */
export interface Concern {
  readonly topologyKey: string;
  readonly weight: number;
  readonly classes: () => readonly PodClass[];
}

/** What concerns pods of one shape. */
export interface AffinityPlan {
  /** What selectors said holds as long as namespaces keep their labels. */
  readonly namespacesVersion: number;
  readonly matchesOwnAffinity: boolean;
  /** A key each; the pods are those that match all required terms. */
  readonly affinity: readonly Concern[];
  readonly antiAffinity: readonly Concern[];
  readonly preferences: readonly Concern[];
  readonly objections: readonly Concern[];
  readonly opinions: readonly Concern[];
  /** Topology keys of the pod's own terms, without the hostname; and those of what others say of it. */
  readonly ownKeys: readonly string[];
  readonly heardKeys: readonly string[];
}

/** What pods with terms of their own say of pods with certain labels, found as their classes appear. */
interface Hearsay {
  readonly namespacesVersion: number;
  readonly objections: Concern[];
  readonly opinions: Concern[];
  readonly keys: string[];
  classesHeard: number;
}

export class AffinityPlans {
  readonly #args: InterPodAffinityArgs;
  /** By the pod's class: what is the same for all of it is found out once. */
  readonly #plans = new WeakMap<PodClass, AffinityPlan>();
  readonly #hearsay = new WeakMap<PodClass, Hearsay>();
  /** Of shapes that no term concerns: how much there was to hear of when that was last so. */
  readonly #unconcerned = new ShapeMemory<number>();

  constructor(args: InterPodAffinityArgs) {
    this.#args = args;
  }

  /** undefined: no term concerns such pods. */
  of(groups: ClusterGroups, shape: PodShape): AffinityPlan | undefined {
    // Both only grow.
    const news = groups.namespacesVersion + groups.pods.withTerms.length;
    if (this.#unconcerned.get(shape) === news) return undefined;
    const plan = this.#planOf(groups, shape);
    if (mayRefuse(plan) || plan.preferences.length + plan.opinions.length > 0) return plan;
    this.#unconcerned.set(shape, news);
    return undefined;
  }

  #planOf(groups: ClusterGroups, shape: PodShape): AffinityPlan {
    const labels = groups.pods.of(shape, false);
    const own = groups.pods.withTermsOf(shape, false) ?? labels;
    let plan = this.#plans.get(own);
    if (plan?.namespacesVersion !== groups.namespacesVersion) {
      plan = planFor(groups, shape, this.#hearsayOf(groups, labels));
      this.#plans.set(own, plan);
    }
    this.#hear(groups, shape, this.#hearsayOf(groups, labels));
    return plan;
  }

  #hearsayOf({ namespacesVersion }: ClusterGroups, labels: PodClass): Hearsay {
    let hearsay = this.#hearsay.get(labels);
    if (hearsay?.namespacesVersion !== namespacesVersion) {
      hearsay = { namespacesVersion, objections: [], opinions: [], keys: [], classesHeard: 0 };
      this.#hearsay.set(labels, hearsay);
    }
    return hearsay;
  }

  /** Asks classes with terms that have appeared since what they say of such a pod. */
  #hear(groups: ClusterGroups, incoming: PodShape, heard: Hearsay): void {
    const { pods: classes } = groups;
    if (heard.classesHeard === classes.withTerms.length) return;
    const labels = groups.cache.namespaceLabels(incoming.namespace);
    for (const pods of classes.withTermsAbout(incoming.labels, heard.classesHeard)) {
      const alone = [pods];
      const say = (
        to: Concern[],
        terms: readonly AffinityTerm[],
        weightOf: (term: AffinityTerm) => number,
      ) => {
        for (const term of terms) {
          if (!term.matches(incoming, labels)) continue;
          to.push({ topologyKey: term.topologyKey, weight: weightOf(term), classes: () => alone });
          if (term.topologyKey !== LABEL_HOSTNAME && !heard.keys.includes(term.topologyKey))
            heard.keys.push(term.topologyKey);
        }
      };
      const { requiredAntiAffinity, requiredAffinity, preferredAffinity, preferredAntiAffinity } = pods.shape;
      say(heard.objections, requiredAntiAffinity, () => 1);
      const { hardPodAffinityWeight } = this.#args;
      if (hardPodAffinityWeight > 0) say(heard.opinions, requiredAffinity, () => hardPodAffinityWeight);
      say(heard.opinions, preferredAffinity, (term) => term.weight);
      say(heard.opinions, preferredAntiAffinity, (term) => -term.weight);
    }
    heard.classesHeard = classes.withTerms.length;
  }
}

/** Is any term a required one? */
export function mayRefuse({ affinity, antiAffinity, objections }: AffinityPlan): boolean {
  return affinity.length + antiAffinity.length + objections.length > 0;
}

function planFor(
  groups: ClusterGroups,
  shape: PodShape,
  { objections, opinions, keys: heardKeys }: Hearsay,
): AffinityPlan {
  const { cache, pods } = groups;
  const labelsOf = (other: PodShape) => cache.namespaceLabels(other.namespace);
  const concern = (
    { topologyKey, weight }: Pick<Concern, "topologyKey" | "weight">,
    needed: readonly string[],
    test: (other: PodShape) => boolean,
  ): Concern => {
    const selection = new ClassSelection(needed, (candidate) => test(candidate.shape));
    return { topologyKey, weight, classes: () => selection.among(pods) };
  };
  const { requiredAffinity, requiredAntiAffinity, preferredAffinity, preferredAntiAffinity } = shape;
  const selecting = (term: AffinityTerm, weight: number) =>
    concern({ topologyKey: term.topologyKey, weight }, term.neededLabels, (other) =>
      selectsForIncoming(term, other, labelsOf(other)),
    );
  const neededByAll = requiredAffinity.flatMap((term) => term.neededLabels);
  return {
    namespacesVersion: groups.namespacesVersion,
    matchesOwnAffinity: matchesAll(requiredAffinity, shape, labelsOf(shape)),
    affinity: [...new Set(requiredAffinity.map(({ topologyKey }) => topologyKey))].map((topologyKey) =>
      concern({ topologyKey, weight: 1 }, neededByAll, (other) =>
        matchesAll(requiredAffinity, other, labelsOf(other)),
      ),
    ),
    antiAffinity: requiredAntiAffinity.map((term) => selecting(term, 1)),
    preferences: [
      ...preferredAffinity.map((term) => selecting(term, term.weight)),
      ...preferredAntiAffinity.map((term) => selecting(term, -term.weight)),
    ],
    objections,
    opinions,
    ownKeys: [requiredAffinity, requiredAntiAffinity, preferredAffinity, preferredAntiAffinity]
      .flatMap((terms) => terms.map(({ topologyKey }) => topologyKey))
      .filter((key) => key !== LABEL_HOSTNAME),
    heardKeys,
  };
}
