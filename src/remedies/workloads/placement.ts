/** Remedies that change where pods may run. */

import { isMapping, valueAt } from "../../base/units/plain-data.ts";
import type { TopologySpreadConstraint } from "../../kube/api/affinity.ts";
import { LABEL_HOSTNAME, LABEL_REGION, LABEL_ZONE, LABEL_ZONE_BETA } from "../../kube/api/well-known.ts";
import type { Mapping } from "../../kube/read/operators/manifest.ts";
import { workloadSize } from "../../kube/rules/workload-kinds.ts";
import { signOfSelfHosting } from "../manifests/cluster-signs.ts";
import { tieToNode } from "../manifests/node-ties.ts";
import {
  applicationOf,
  hasClaimTemplate,
  holdsData,
  whyVolumeIsExclusive,
} from "../manifests/replication.ts";
import type { FixTarget } from "../manifests/targets.ts";
import { type Question, questionFor } from "../safety.ts";
import { constraintsOf, isSeparatedBy, keepApart } from "./keep-apart.ts";
import { type ClusterTraits, ifChanged, itemsAt, orNothing, type Remedy, setMembers } from "./remedy.ts";
import {
  isRequired,
  type Spread,
  selectorOfAll,
  selectsItself,
  votingWorkloadsOf,
  withConstraint,
} from "./spread-constraints.ts";

const REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution";
const PREFERRED = "preferredDuringSchedulingIgnoredDuringExecution";
const ZONE_LABELS = [LABEL_ZONE, LABEL_ZONE_BETA];
const PINS: readonly unknown[] = [...ZONE_LABELS, LABEL_HOSTNAME];

const VOLUMES_STAY =
  "Existing volumes stay in their zones, so a member moves only when its claim is deleted and it copies the data again.";

/** A preference never leaves a pod Pending. */
export const preferSpread: Remedy = (target, cluster) => spreadOver("zones", "preferred", target, cluster);

export const requireSpread: Remedy = (target, cluster) => spreadOver("zones", "Honor", target, cluster);

export const requireSpreadOverNodes: Remedy = (target, cluster) =>
  spreadOver("nodes", "Honor", target, cluster);

/** Spreads the voting members of an application that consists of several workloads, by the labels that they share. */
export const spreadAllMembers: Remedy = (target, cluster) => {
  const voters = votingWorkloadsOf(target);
  const hasQuorum = voters.length > 1 && applicationOf(target)?.own.serves !== "any";
  const selector = hasQuorum && constraintsOf(target).length === 0 ? selectorOfAll(voters) : undefined;
  const step = selector && spreadOver("zones", "Honor", target, cluster, selector);
  return step && "edits" in step ? { ...step, summary: `${step.summary}, counting all members` } : step;
};

/** Chooses the domains from the cluster, for a remedy that knows no failure. In a single zone, the `smallest` are the nodes. */
function spreadOver(
  smallest: "zones" | "nodes",
  spread: Spread,
  target: FixTarget,
  cluster: ClusterTraits,
  sharedSelector?: Mapping,
): ReturnType<Remedy> {
  const { paths, workload } = target;
  if (workloadSize(workload) === undefined) return undefined;
  const existing = workload.template.spec.topologySpreadConstraints;
  const overZones = cluster.zones.length > 1 && !isSeparatedBy(LABEL_ZONE, target);
  // Any constraint switches off the scheduler's default ones, of which one spreads over nodes.
  const losesDefault = existing.length === 0 && overZones && paths.pod !== undefined;
  const needsNodes =
    smallest === "nodes" || cluster.zones.length === 1 || (losesDefault && spread === "preferred");
  const overNodes = needsNodes && !isSeparatedBy(LABEL_HOSTNAME, target);
  const keys = [...(overZones ? [LABEL_ZONE] : []), ...(overNodes ? [LABEL_HOSTNAME] : [])];
  const step = keys.length > 0 ? keepApart(keys, spread, target, sharedSelector)(target, cluster) : undefined;
  if (step === undefined || "obstacle" in step) return step;

  const harm = overZones && !cluster.knowsNodes ? harmWithoutZones(existing, losesDefault) : undefined;
  const caveats = [
    ...(hasClaimTemplate(target) && workloadSize(workload) !== 1 ? [VOLUMES_STAY] : []),
    ...(harm === undefined ? [] : [harm]),
  ];
  return {
    ...step,
    question: step.question ?? (harm === undefined ? undefined : questionAboutZones(target)),
    caveat: caveats.join(" ") || undefined,
  };
}

/**
 * A node that lacks the key of one preference gets no score for any of them. See `requireAllTopologies` in
 * kube-scheduler's plugins/podtopologyspread/scoring.go.
 */
function harmWithoutZones(
  existing: readonly TopologySpreadConstraint[],
  losesDefault: boolean,
): string | undefined {
  const keys = existing.flatMap((one) => (one.whenUnsatisfiable === "ScheduleAnyway" ? one.topologyKey : []));
  if (!losesDefault && (keys.length === 0 || keys.includes(LABEL_ZONE))) return undefined;
  const ended = losesDefault ? "the default one over nodes" : "the other preferred ones";
  return `On nodes without the label ${LABEL_ZONE}, the spread also ends ${ended}. If you have no zones, describe the nodes in spec.topology of seatrial.yaml.`;
}

/** The check assumes zones, unless the manifests give a reason to doubt them. */
function questionAboutZones({ manifests }: FixTarget): Question | undefined {
  const sign = signOfSelfHosting(manifests.written);
  if (sign === undefined) return undefined;
  return {
    text: `Do the nodes have the label ${LABEL_ZONE}?`,
    detail: `The manifests use ${sign}, which suggests that no cloud provider sets it. Describe the nodes in spec.topology of seatrial.yaml.`,
  };
}

export const honorTaints: Remedy = ({ source, paths, name }) => {
  if (source === undefined || paths.spread === undefined) return undefined;
  const written = itemsAt(source.manifest, [...paths.spread, "topologySpreadConstraints"]);
  const constraints = written.map((one) => (isRequired(one) ? { ...one, nodeTaintsPolicy: "Honor" } : one));
  return ifChanged({
    summary: "nodeTaintsPolicy: Honor",
    edits: setMembers(source, paths.spread, { topologySpreadConstraints: orNothing(constraints) }),
    question: written.some((one) => isRequired(one) && one.nodeTaintsPolicy === "Ignore")
      ? questionFor(
          `May the pods of ${name} gather in fewer zones or nodes while others are down?`,
          "Its nodeTaintsPolicy: Ignore forbids that.",
          true,
        )
      : undefined,
  });
};

/** With fewer domains than `minDomains`, each domain takes only `maxSkew` pods. */
export const dropMinDomains: Remedy = ({ source, paths, name }) => {
  if (source === undefined || paths.spread === undefined) return undefined;
  const constraints = itemsAt(source.manifest, [...paths.spread, "topologySpreadConstraints"]);
  if (constraints.every(({ minDomains }) => minDomains === undefined)) return undefined;
  const relaxed = constraints.map(({ minDomains, ...rest }) =>
    minDomains === undefined ? rest : { ...rest, nodeTaintsPolicy: "Honor" },
  );
  return {
    summary: "no minDomains, nodeTaintsPolicy: Honor",
    edits: setMembers(source, paths.spread, { topologySpreadConstraints: relaxed }),
    question: {
      text: `May ${name} run in fewer zones or nodes than its minDomains?`,
      detail: "A node autoscaler then no longer adds one for its pods.",
    },
  };
};

/** Removes what ties the pods to one zone or node: a node name, selector or affinity, or an affinity to each other. */
export const unpin: Remedy = (target) => unpinned(target);

/**
 * Removes what ties the pods to one zone or node. With `leavesRegion`, it also removes what ties them to a region, which can be
 * a list of its zones.
 */
export function unpinned(target: FixTarget, leavesRegion = false): ReturnType<Remedy> {
  const pins = leavesRegion ? [...PINS, LABEL_REGION] : PINS;
  const lists = leavesRegion ? ZONE_LABELS : [];
  const { source, paths } = target;
  if (source === undefined || paths.nodeSelector === undefined || paths.affinity === undefined)
    return undefined;
  const selector = [...paths.nodeSelector, "nodeSelector"];
  const nodeAffinity = [...paths.affinity, "nodeAffinity"];
  const removals = {
    nodeName: paths.pod === undefined ? [] : setMembers(source, paths.pod, { nodeName: undefined }),
    nodeSelector: setMembers(source, selector, Object.fromEntries(pins.map((key) => [key, undefined]))),
    nodeAffinity: setMembers(
      source,
      nodeAffinity,
      withoutPins(pins, lists, valueAt(source.manifest, nodeAffinity)),
    ),
    podAffinity: withoutOwnTerms(target, "podAffinity", () => true),
  };
  const fields = Object.entries(removals).flatMap(([field, edits]) => (edits.length > 0 ? [field] : []));
  if (fields.length === 0) return undefined;
  const obstacle = whyVolumeIsExclusive(target);
  if (obstacle !== undefined) return { obstacle };
  return {
    summary: `remove the pin in ${fields.join(" and ")}`,
    edits: Object.values(removals).flat(),
    question: {
      text: `Can ${target.name} run in any zone and on any node?`,
      detail:
        "The pin may have a reason that the manifests do not show, such as a device, local data, latency or the cost of traffic.",
      objection: tieToNode(target),
    },
  };
}

/** A required anti-affinity allows one pod for each domain. A spread constraint allows more once each has one. */
export const relaxAntiAffinity: Remedy = (target) => {
  const { source, paths, workload } = target;
  const terms = workload.template.spec.affinity?.podAntiAffinity?.required ?? [];
  const keys = terms.filter((term) => selectsItself(target, term)).map(({ topologyKey }) => topologyKey);
  if (source === undefined || paths.pod === undefined || keys.length === 0) return undefined;
  const constraints = keys.reduce(
    (all, key) => withConstraint(target, all, key, "Honor"),
    itemsAt(source.manifest, [...paths.pod, "topologySpreadConstraints"]),
  );
  return {
    summary: "a spread constraint instead of the required podAntiAffinity",
    edits: [
      ...withoutOwnTerms(target, "podAntiAffinity", (list) => list === REQUIRED),
      ...setMembers(source, paths.pod, { topologySpreadConstraints: constraints }),
    ],
    question: {
      text: `May two pods of ${target.name} share a zone or node?`,
      detail: "Nothing separates them again after a repair.",
      objection: holdsData(target) ? "They hold data, and the manifest keeps its copies apart." : undefined,
    },
  };
};

/** Returns the members of a node affinity without the expressions that name one value of `pins`, or any number of `lists`. */
function withoutPins(pins: readonly unknown[], lists: readonly unknown[], affinity: unknown): Mapping {
  const isPin = ({ key, operator, values }: Mapping): boolean =>
    [...pins, "metadata.name"].includes(key) &&
    operator === "In" &&
    Array.isArray(values) &&
    (values.length === 1 || lists.includes(key));
  const loosened = (term: unknown): Mapping =>
    Object.fromEntries(
      Object.keys(isMapping(term) ? term : {})
        .map((list) => [list, itemsAt(term, [list]).filter((one) => !isPin(one))] as const)
        .filter(([, kept]) => kept.length > 0),
    );
  const isEmpty = (term: Mapping): boolean => Object.keys(term).length === 0;
  const terms = itemsAt(affinity, [REQUIRED, "nodeSelectorTerms"]).map(loosened);
  const preferred = itemsAt(affinity, [PREFERRED]).map((one) => ({
    ...one,
    preference: loosened(one.preference),
  }));
  return {
    // A node needs to match only one term, so a term without conditions would allow every node.
    [REQUIRED]: terms.length === 0 || terms.some(isEmpty) ? undefined : { nodeSelectorTerms: terms },
    [PREFERRED]: orNothing(preferred.filter(({ preference }) => !isEmpty(preference))),
  };
}

function withoutOwnTerms(
  target: FixTarget,
  kind: "podAffinity" | "podAntiAffinity",
  isWanted: (list: string) => boolean,
): ReturnType<typeof setMembers> {
  const { source, paths, workload } = target;
  const read = workload.template.spec.affinity?.[kind];
  if (source === undefined || paths.pod === undefined || read === undefined) return [];
  const path = [...paths.pod, "affinity", kind];
  const lists = { [REQUIRED]: read.required, [PREFERRED]: read.preferred.map((one) => one.podAffinityTerm) };
  return Object.entries(lists).flatMap(([list, terms]) => {
    const isOwn = terms.map((term) => isWanted(list) && selectsItself(target, term));
    const kept = itemsAt(source.manifest, [...path, list]).filter((_, index) => !isOwn[index]);
    return isOwn.includes(true) ? setMembers(source, path, { [list]: orNothing(kept) }) : [];
  });
}
