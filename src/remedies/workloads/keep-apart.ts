/** The remedies for pods that one failure takes together. */
import { isDeepEqual } from "../../base/units/plain-data.ts";
import { listText } from "../../base/words.ts";
import { LABEL_HOSTNAME, LABEL_REGION, LABEL_ZONE } from "../../kube/api/well-known.ts";
import type { Mapping } from "../../kube/read/operators/manifest.ts";
import { LABEL_RACK } from "../../topology/topology.ts";
import type { FixTarget } from "../manifests/targets.ts";
import { ifChanged, itemsAt, type Remedy, selectorOf, setMembers } from "./remedy.ts";
import {
  isRequired,
  questionAboutSpread,
  type Spread,
  selectsItself,
  withConstraint,
} from "./spread-constraints.ts";

const DOMAINS: Readonly<Record<string, string>> = {
  [LABEL_REGION]: "regions",
  [LABEL_ZONE]: "zones",
  [LABEL_RACK]: "racks",
  [LABEL_HOSTNAME]: "nodes",
};

const REQUIRED_TERMS = "requiredDuringSchedulingIgnoredDuringExecution";

const COSTS: Readonly<Record<Spread, string>> = {
  preferred: "Requests between the pods may travel further.",
  Honor: "A pod stays Pending if its zone or node is full.",
  Ignore: "A pod can stay Pending while its zone or node is down or cordoned.",
};

/** `original` is the workload in the user's own files. Without a `labelSelector`, only its own pods count. */
export function keepApart(
  keys: readonly string[],
  spread: Spread,
  original: FixTarget,
  labelSelector?: Mapping,
): Remedy {
  return (target, cluster) => {
    const { source, paths } = target;
    // Some operators add preferences themselves, and reject a second one.
    if (
      source === undefined ||
      paths.spread === undefined ||
      (spread === "preferred" && paths.pod === undefined)
    )
      return undefined;
    const written = constraintsOf(target);
    const tightened = keys.reduce(
      (all, key) => withConstraint(target, all, key, spread, labelSelector),
      written,
    );
    const required = tightened.filter(
      (constraint, index) => isRequired(constraint) && !isDeepEqual(constraint, written[index]),
    );
    // Any constraint switches off the scheduler's default ones, which spread over zones and nodes.
    const defaults =
      written.length === 0 && paths.pod !== undefined
        ? [LABEL_HOSTNAME, ...(cluster.zones.length > 1 ? [LABEL_ZONE] : [])]
        : [];
    const constraints = defaults
      .filter((key) => !keys.includes(key) && !isSeparatedBy(key, target))
      .reduce((all, key) => withConstraint(target, all, key, "preferred", labelSelector), tightened);
    return ifChanged({
      summary: spreadText(constraintsOf(original), constraints, keys),
      topic: "spread",
      edits: setMembers(source, paths.spread, { topologySpreadConstraints: constraints }),
      question: questionAboutSpread(target, cluster, required),
      caveat: COSTS[spread],
    });
  };
}

/**
 * Gives each pod a domain of its own. It is stricter than a required spread, but most charts have a value for `affinity`, and
 * many have none for spread constraints.
 */
export function onePodEach(keys: readonly string[]): Remedy {
  return (target) => {
    const { source, paths } = target;
    if (source === undefined || paths.pod === undefined) return undefined;
    const path = [...paths.pod, "affinity", "podAntiAffinity"];
    const added = keys
      .filter((key) => !isSeparatedBy(key, target))
      .map((topologyKey) => ({ topologyKey, labelSelector: selectorOf(target) }));
    const terms = [...itemsAt(source.manifest, [...path, REQUIRED_TERMS]), ...added];
    return ifChanged({
      summary: `spread over ${domainsText(keys)} (required podAntiAffinity)`,
      topic: "spread",
      edits: added.length > 0 ? setMembers(source, path, { [REQUIRED_TERMS]: terms }) : [],
      question: { text: `Will ${target.name} never have more pods than there are ${domainsText(keys)}?` },
      caveat: `Each of the ${domainsText(keys)} takes only one pod, and a further pod stays Pending.`,
    });
  };
}

/** Keeps a pod out of the domains of other workloads. A spread constraint cannot, because it only compares numbers. */
export function keepAway(keys: readonly string[], others: readonly FixTarget[]): Remedy {
  return ({ source, paths }) => {
    if (source === undefined || paths.pod === undefined) return undefined;
    const path = [...paths.pod, "affinity", "podAntiAffinity"];
    const written = itemsAt(source.manifest, [...path, REQUIRED_TERMS]);
    const added = others
      .flatMap((other) =>
        keys.map((topologyKey) => ({
          topologyKey,
          labelSelector: selectorOf(other),
          namespaces: [other.workload.metadata.namespace],
        })),
      )
      .filter((term) => !written.some((one) => isDeepEqual(one, term)));
    return ifChanged({
      summary: `podAntiAffinity to ${listText(others.map(({ name }) => name))}, by ${domainsText(keys)}`,
      edits: added.length > 0 ? setMembers(source, path, { [REQUIRED_TERMS]: [...written, ...added] }) : [],
      question: undefined,
      caveat: "A pod stays Pending if no other place has capacity.",
    });
  };
}

/** Whether a required anti-affinity already gives each pod a domain of its own. */
export function isSeparatedBy(topologyKey: string, target: FixTarget): boolean {
  const terms = target.workload.template.spec.affinity?.podAntiAffinity?.required ?? [];
  return terms.some((term) => term.topologyKey === topologyKey && selectsItself(target, term));
}

export function constraintsOf({ source, paths }: FixTarget): Mapping[] {
  return itemsAt(source?.manifest, [...(paths.spread ?? []), "topologySpreadConstraints"]);
}

/** For example `spread over zones (DoNotSchedule)`. It leaves out the preferences that replace the scheduler's defaults. */
function spreadText(before: readonly Mapping[], after: readonly Mapping[], keys: readonly string[]): string {
  const changed = after.flatMap((constraint, index) => {
    const [old, key] = [before[index], String(constraint.topologyKey)];
    if (isDeepEqual(constraint, old) || !(isRequired(constraint) || keys.includes(key))) return [];
    if (old === undefined || old.whenUnsatisfiable !== constraint.whenUnsatisfiable)
      return { key, settings: isRequired(constraint) ? ["DoNotSchedule"] : [] };
    const { maxSkew, nodeTaintsPolicy = "Ignore" } = constraint;
    const texts = {
      maxSkew: `maxSkew ${old.maxSkew} -> ${maxSkew}`,
      labelSelector: "corrected labelSelector",
      matchLabelKeys: "matchLabelKeys",
      nodeTaintsPolicy: `nodeTaintsPolicy: ${nodeTaintsPolicy}`,
    };
    return {
      key,
      settings: Object.entries(texts).flatMap(([field, text]) =>
        isDeepEqual(constraint[field], old[field]) ? [] : text,
      ),
    };
  });
  // A later change can take back an earlier one.
  if (changed.length === 0) return "the spread as written";
  const settings = [...new Set(changed.flatMap((constraint) => constraint.settings))].join(", ");
  return `spread over ${domainsText(changed.map(({ key }) => key))}${settings && ` (${settings})`}`;
}

function domainsText(keys: readonly string[]): string {
  return listText(keys.map((key) => DOMAINS[key] ?? key));
}
