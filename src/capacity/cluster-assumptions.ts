/** States what a plan for several clusters relies on, and what it leaves out. */
import { type FailureSelector, selectorsText } from "../base/failures/failure-selectors.js";
import { listText } from "../base/words.js";
import { SURVIVALS, type Survival } from "../outages/survivals.js";
import { selectorsOf } from "../scenario/objectives.js";
import type { PlanSetup } from "./setup.js";
import type { Proof } from "./verifier.js";

export function clusterAssumptions(setup: PlanSetup, proofs: readonly Proof[]): string[] {
  const { model, cluster } = setup;
  if (model.clusters === undefined) return [];
  const scaled = cluster.parts.flatMap(({ part }) => (part?.isScaledUp ? part.cluster : []));
  const hasAutoscaler = model.objects.some(({ kind }) => kind === "HorizontalPodAutoscaler");
  return [
    ...proofs.map(
      ({ expected, lost, abandoned }) =>
        expected &&
        abandoned !== undefined &&
        `with ${lost} lost, cluster ${listText(abandoned)} has no control plane, and its users move to another; its nodes are still sized to replace the lost pods`,
    ),
    scaled.length > 0 && `the nodes of ${listText(scaled)} also hold the replicas that a runbook adds`,
    hasAutoscaler &&
      "autoscaled workloads need the replicas that they reach in the trials, not their maximum",
    !cluster.survive.includes("anyCluster") &&
      "no cluster is lost while its centres work (--survive anyCluster)",
    untestedObjectives(setup),
  ].filter((text) => text !== false);
}

/** The loss of a cluster is the default, but it does not test an objective for the site that the cluster fills. */
function untestedObjectives({ opened, model, cluster }: PlanSetup): string | false {
  const all = (opened.parsed.scenario.spec.objectives ?? []).flatMap((one) => selectorsOf(one) ?? []);
  const missing = SURVIVALS.filter(
    (loss) => !cluster.survive.includes(loss) && all.some((one) => survivalOf(one) === loss),
  );
  const untested = all.filter((one) => missing.some((loss) => survivalOf(one) === loss));
  const distinct = [...new Map(untested.map((one) => [JSON.stringify(one), one])).values()];
  return (
    missing.length > 0 &&
    `the objectives under ${selectorsText(distinct, model.terms)} are not tested (--survive ${[...cluster.survive, ...missing].join(" ")})`
  );
}

function survivalOf(selector: FailureSelector): Survival | undefined {
  if (typeof selector === "string") return SURVIVALS.find((loss) => loss === selector);
  if ("centre" in selector) return "anyCentre";
  if ("site" in selector) return "anySite";
  return "cluster" in selector ? "anyCluster" : undefined;
}
