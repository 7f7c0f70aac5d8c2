/** Builds the audit's checks from the scenario's rules and from the constraints in the manifests. */

import type { PodAffinityTerm, TopologySpreadConstraint } from "../../../../kube/api/affinity.ts";
import type { Labels } from "../../../../kube/api/metadata.ts";
import type { PodSpec } from "../../../../kube/api/pods.ts";
import { securityViolation } from "../../../../kube/api/security.ts";
import { compileRequiredNodeAffinity } from "../../../../policies/framework/node-selector.ts";
import { compileAffinityTerm, compileSpreadConstraint } from "../../../../policies/framework/pod-terms.ts";
import { domainOfKey, type Level, TOPOLOGY_KEYS } from "../dimensions.ts";
import { matching } from "../enforce.ts";
import { fieldsOf, taintOf } from "../fields.ts";
import type { IsolationRule } from "../rules.ts";
import type { Workload } from "../workloads.ts";
import { AntiAffinityCheck } from "./anti-affinity-check.ts";
import type { Check, CheckedRule, PodKind } from "./check.ts";
import { ExclusiveCheck, PlacementCheck } from "./placement-check.ts";
import { type PodDistribution, SurvivorsCheck } from "./pod-distribution.ts";
import { ComputeCheck, PodSpecCheck, PreemptionCheck } from "./pod-spec-check.ts";
import { type Capacity, QuotaCheck } from "./quota-check.ts";
import { SpreadCheck } from "./spread-check.ts";
import type { AuditTopology } from "./topology.ts";
import { WriterCheck } from "./writer-check.ts";

/** The cluster state that checks need in addition to their rule. */
export interface CheckContext {
  readonly places: AuditTopology;
  readonly namespaceLabels: (namespace: string) => Labels;
  /**
   * Returns the tracker of how the workload's pods are distributed over the failure domains, creating it if
   * necessary.
   */
  readonly distributionOf: (workload: Workload) => PodDistribution;
  readonly capacity: Capacity;
  /** The names of the sandboxed RuntimeClasses, whose pods have their own kernel. */
  readonly sandboxes: ReadonlySet<string>;
  /** Whether kubelets assign exclusive cores. */
  readonly coreManager: boolean;
}

/** Creates the checks of one rule for the workloads that it names. */
export function checksOfRule(
  rule: IsolationRule,
  workloads: readonly Workload[],
  context: CheckContext,
): Check[] {
  const { name, dimension, level, demand, of } = rule;
  const ruling = (workload: string): CheckedRule => {
    return { rule: name, source: "scenario", dimension, level, workload };
  };
  const matched = workloads.filter(({ key }) => of.includes(key));
  if (demand.kind === "exclusive") {
    if (matched.length === 0) return [];
    const nodes = context.places.nodes.map(matching(demand.where));
    return [new ExclusiveCheck(ruling(matched.length === 1 ? (of[0] ?? "") : ""), of, nodes, taintOf(rule))];
  }
  if (demand.kind === "atMost") return [new QuotaCheck(ruling(""), of, demand.amounts, context.capacity)];
  return matched.flatMap((workload): Check[] => {
    const checkedRule = ruling(workload.key);
    switch (demand.kind) {
      case "survivors":
        return [new SurvivorsCheck(checkedRule, context.distributionOf(workload), demand.over, demand.least)];
      case "only":
        return [new PlacementCheck(checkedRule, context.places.nodes.map(matching(demand.where)))];
      case "compute":
        return [new ComputeCheck(checkedRule, demand.promise, context.coreManager)];
      case "preemption":
        return [new PreemptionCheck(checkedRule)];
      case "writer":
        return [new WriterCheck(checkedRule)];
      case "runtimeClass": {
        const { name: wanted } = demand.runtimeClass.metadata;
        return [new PodSpecCheck(checkedRule, ({ spec }) => spec.runtimeClassName !== wanted)];
      }
      case "security":
        return [
          new PodSpecCheck(checkedRule, ({ spec }) => securityViolation(spec, demand.least) !== undefined),
        ];
      default: {
        // A preferred rule is audited as strictly as a required one, although the scheduler does not enforce
        // it.
        const { weight: _, ...plain } = rule;
        const fields = fieldsOf({ ...plain, level: "required" }, { ...workload, sandboxed: false });
        const sharesHostKernel = ({ spec }: PodKind): boolean =>
          !context.sandboxes.has(spec.runtimeClassName ?? "");
        const isRelevant = demand.kind === "kernel" ? sharesHostKernel : undefined;
        return [
          ...(fields.spread ?? []).map((one) => spreadCheck(checkedRule, one, workload, context)),
          ...(fields.apart ?? []).map((one) =>
            antiAffinityCheck(checkedRule, one, workload, context, isRelevant),
          ),
        ];
      }
    }
  });
}

/**
 * Creates checks for the topology spread, pod anti-affinity and node affinity constraints in a workload's
 * manifest. Terms with mismatchLabelKeys are skipped. `running` is the same workload after the isolation
 * rules have added their pod spec fields. It determines which nodes are eligible for a spread constraint.
 */
export function checksOfManifest(workload: Workload, running: Workload, context: CheckContext): Check[] {
  const { topologySpreadConstraints, affinity = {}, nodeSelector } = workload.spec;
  const ruling = (field: string, key: string, level: Level): CheckedRule => ({
    rule: `${field}/${key}`,
    source: "manifest",
    dimension: domainOfKey(key),
    level,
    workload: workload.key,
  });
  const checks: Check[] = topologySpreadConstraints.map((constraint) => {
    const level = constraint.whenUnsatisfiable === "DoNotSchedule" ? "required" : "preferred";
    const checkedRule = ruling("topologySpreadConstraints", constraint.topologyKey, level);
    return spreadCheck(checkedRule, constraint, running, context);
  });
  const { required = [], preferred = [] } = affinity.podAntiAffinity ?? {};
  const terms = [
    ...required.map((term) => ({ term, level: "required" as const })),
    ...preferred.map(({ podAffinityTerm: term }) => ({ term, level: "preferred" as const })),
  ];
  for (const { term, level } of terms) {
    if (term.mismatchLabelKeys.length > 0) continue;
    const checkedRule = ruling("podAntiAffinity", term.topologyKey, level);
    checks.push(antiAffinityCheck(checkedRule, term, workload, context));
  }
  const allows = compileRequiredNodeAffinity(nodeSelector, affinity.nodeAffinity);
  if (allows !== undefined) {
    const checkedRule = ruling("nodeAffinity", requiredTopologyKey(workload.spec), "required");
    checks.push(new PlacementCheck(checkedRule, context.places.nodes.map(allows)));
  }
  return checks;
}

/**
 * Returns the node label under which a pod's node selector and required node affinity are reported. This is
 * the coarsest topology key that they use (region, zone, rack or hostname), or else the first label that they
 * use.
 */
function requiredTopologyKey({ nodeSelector, affinity }: PodSpec): string {
  const terms = affinity?.nodeAffinity?.required ?? [];
  const keys = [
    ...Object.keys(nodeSelector),
    ...terms.flatMap(({ matchExpressions }) => matchExpressions.map(({ key }) => key)),
  ];
  return Object.values(TOPOLOGY_KEYS).find((key) => keys.includes(key)) ?? keys[0] ?? TOPOLOGY_KEYS.node;
}

function spreadCheck(
  ruling: CheckedRule,
  constraint: TopologySpreadConstraint,
  { namespace, labels, spec }: Workload,
  { places }: CheckContext,
): SpreadCheck {
  const { matchLabelKeys, topologyKey, nodeAffinityPolicy, nodeTaintsPolicy } = constraint;
  const compiled = compileSpreadConstraint({ ...constraint, matchLabelKeys: [] }, labels);
  const honours = { affinity: nodeAffinityPolicy === "Honor", taints: nodeTaintsPolicy === "Honor" };
  const eligible = places.eligibleNodes(topologyKey, spec, honours);
  return new SpreadCheck(ruling, compiled, matchLabelKeys, namespace, eligible);
}

function antiAffinityCheck(
  ruling: CheckedRule,
  term: PodAffinityTerm,
  { namespace, labels }: Workload,
  { places, namespaceLabels }: CheckContext,
  isRelevant?: (kind: PodKind) => boolean,
): AntiAffinityCheck {
  const compiled = compileAffinityTerm({ ...term, matchLabelKeys: [] }, 1, { namespace, labels });
  const column = places.column(term.topologyKey);
  return new AntiAffinityCheck(ruling, compiled, term.matchLabelKeys, column, namespaceLabels, isRelevant);
}
