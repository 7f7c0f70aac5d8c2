/** From rules, and from what manifests say themselves, to the checks of an audit. */
import type {
  Labels,
  PodAffinityTerm,
  PodSpec,
  TopologySpreadConstraint,
} from "../../../../kube/api/objects.js";
import { whyBelow } from "../../../../kube/api/security.js";
import { compileRequiredNodeAffinity } from "../../../../policies/framework/node-selector.js";
import { compileAffinityTerm, compileSpreadConstraint } from "../../../../policies/framework/pod-terms.js";
import { matching } from "../enforce.js";
import { fieldsOf, taintOf } from "../fields.js";
import type { IsolationRule } from "../rules.js";
import { domainOfKey, type Level, TOPOLOGY_KEYS } from "../words.js";
import type { Workload } from "../workloads.js";
import { ApartCheck } from "./apart-check.js";
import { type Carried, SurvivorsCheck } from "./carried.js";
import type { Check, PodKind, Ruling } from "./check.js";
import { ComputeCheck, KindCheck, PreemptionCheck } from "./kind-check.js";
import { ExclusiveCheck, PlaceCheck } from "./place-check.js";
import type { Places } from "./places.js";
import { type Capacity, ShareCheck } from "./share-check.js";
import { SpreadCheck } from "./spread-check.js";
import { WriterCheck } from "./writer-check.js";

/** What checks are made from besides rules. */
export interface CheckContext {
  readonly places: Places;
  readonly namespaceLabels: (namespace: string) => Labels;
  /** The workload as it is carried. */
  readonly carried: (workload: Workload) => Carried;
  readonly capacity: Capacity;
  /** Names of runtime classes whose pods have a kernel of their own. */
  readonly sandboxes: ReadonlySet<string>;
  /** Kubelets give cores to pods alone. */
  readonly coreManager: boolean;
}

/** The checks of a rule on the workloads that it names. */
export function checksOfRule(
  rule: IsolationRule,
  workloads: readonly Workload[],
  context: CheckContext,
): Check[] {
  const { name, dimension, level, demand, of } = rule;
  const ruling = (workload: string): Ruling => {
    return { rule: name, source: "scenario", dimension, level, workload };
  };
  const own = workloads.filter(({ key }) => of.includes(key));
  if (demand.kind === "exclusive") {
    if (own.length === 0) return [];
    const nodes = context.places.nodes.map(matching(demand.where));
    return [new ExclusiveCheck(ruling(own.length === 1 ? (of[0] ?? "") : ""), of, nodes, taintOf(rule))];
  }
  if (demand.kind === "atMost") return [new ShareCheck(ruling(""), of, demand.amounts, context.capacity)];
  return own.flatMap((workload): Check[] => {
    const about = ruling(workload.key);
    switch (demand.kind) {
      case "survivors":
        return [new SurvivorsCheck(about, context.carried(workload), demand.over, demand.least)];
      case "only":
        return [new PlaceCheck(about, context.places.nodes.map(matching(demand.where)))];
      case "compute":
        return [new ComputeCheck(about, demand.promise, context.coreManager)];
      case "preemption":
        return [new PreemptionCheck(about)];
      case "writer":
        return [new WriterCheck(about)];
      case "runtimeClass": {
        const { name: wanted } = demand.runtimeClass.metadata;
        return [new KindCheck(about, ({ spec }) => spec.runtimeClassName !== wanted)];
      }
      case "security":
        return [new KindCheck(about, ({ spec }) => whyBelow(spec, demand.least) !== undefined)];
      default: {
        // Held to what a required rule asks for, whether the scheduler insists on it or not.
        const { weight: _, ...plain } = rule;
        const fields = fieldsOf({ ...plain, level: "required" }, { ...workload, sandboxed: false });
        const onKernel = ({ spec }: PodKind): boolean => !context.sandboxes.has(spec.runtimeClassName ?? "");
        const counts = demand.kind === "kernel" ? onKernel : undefined;
        return [
          ...(fields.spread ?? []).map((one) => spreadCheck(about, one, workload, context)),
          ...(fields.apart ?? []).map((one) => apartCheck(about, one, workload, context, counts)),
        ];
      }
    }
  });
}

/**
 * What the workload's own manifest asks for: spread constraints, anti-affinity to other pods, nodes. A term with
 * mismatchLabelKeys is left aside. `running` is the same workload with what rules add: by it goes which nodes count.
 */
export function checksOfManifest(workload: Workload, running: Workload, context: CheckContext): Check[] {
  const { topologySpreadConstraints, affinity = {}, nodeSelector } = workload.spec;
  const ruling = (field: string, key: string, level: Level): Ruling => ({
    rule: `${field}/${key}`,
    source: "manifest",
    dimension: domainOfKey(key),
    level,
    workload: workload.key,
  });
  const checks: Check[] = topologySpreadConstraints.map((constraint) => {
    const level = constraint.whenUnsatisfiable === "DoNotSchedule" ? "required" : "preferred";
    const about = ruling("topologySpreadConstraints", constraint.topologyKey, level);
    return spreadCheck(about, constraint, running, context);
  });
  const { required = [], preferred = [] } = affinity.podAntiAffinity ?? {};
  const terms = [
    ...required.map((term) => ({ term, level: "required" as const })),
    ...preferred.map(({ podAffinityTerm: term }) => ({ term, level: "preferred" as const })),
  ];
  for (const { term, level } of terms) {
    if (term.mismatchLabelKeys.length > 0) continue;
    const about = ruling("podAntiAffinity", term.topologyKey, level);
    checks.push(apartCheck(about, term, workload, context));
  }
  const allows = compileRequiredNodeAffinity(nodeSelector, affinity.nodeAffinity);
  if (allows !== undefined) {
    const about = ruling("nodeAffinity", keyAskedBy(workload.spec), "required");
    checks.push(new PlaceCheck(about, context.places.nodes.map(allows)));
  }
  return checks;
}

/** The coarsest topology key that the pod's node must have; else its first label. */
function keyAskedBy({ nodeSelector, affinity }: PodSpec): string {
  const terms = affinity?.nodeAffinity?.required ?? [];
  const keys = [
    ...Object.keys(nodeSelector),
    ...terms.flatMap(({ matchExpressions }) => matchExpressions.map(({ key }) => key)),
  ];
  return Object.values(TOPOLOGY_KEYS).find((key) => keys.includes(key)) ?? keys[0] ?? TOPOLOGY_KEYS.node;
}

function spreadCheck(
  ruling: Ruling,
  constraint: TopologySpreadConstraint,
  { namespace, labels, spec }: Workload,
  { places }: CheckContext,
): SpreadCheck {
  const { matchLabelKeys, topologyKey, nodeAffinityPolicy, nodeTaintsPolicy } = constraint;
  const compiled = compileSpreadConstraint({ ...constraint, matchLabelKeys: [] }, labels);
  const honours = { affinity: nodeAffinityPolicy === "Honor", taints: nodeTaintsPolicy === "Honor" };
  const counting = places.counting(topologyKey, spec, honours);
  return new SpreadCheck(ruling, compiled, matchLabelKeys, namespace, counting);
}

function apartCheck(
  ruling: Ruling,
  term: PodAffinityTerm,
  { namespace, labels }: Workload,
  { places, namespaceLabels }: CheckContext,
  counts?: (kind: PodKind) => boolean,
): ApartCheck {
  const compiled = compileAffinityTerm({ ...term, matchLabelKeys: [] }, 1, { namespace, labels });
  const column = places.column(term.topologyKey);
  return new ApartCheck(ruling, compiled, term.matchLabelKeys, column, namespaceLabels, counts);
}
