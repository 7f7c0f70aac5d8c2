/** States what a plan for several clusters relies on, and what it leaves out. */
import { type Assumption, assumed } from "../base/assumption.ts";
import { selectorsText } from "../base/failures/failure-selectors.ts";
import { listText } from "../base/words.ts";
import { lossThatTests, SURVIVALS } from "../outages/survivals.ts";
import { selectorsOf } from "../scenario/objectives.ts";
import type { PlanSetup } from "./setup.ts";
import type { Proof } from "./verifier.ts";

export function clusterAssumptions(setup: PlanSetup, proofs: readonly Proof[]): Assumption[] {
  const { model, cluster } = setup;
  if (model.clusters === undefined) return [];
  const scaledUp = cluster.parts.flatMap(({ part }) => (part?.isScaledUp ? part.cluster : []));
  const hasAutoscaler = model.objects.some(({ kind }) => kind === "HorizontalPodAutoscaler");
  return [
    ...proofs.flatMap(abandonedClusterAssumptions),
    scaledUp.length > 0 &&
      assumed(`the nodes of ${listText(scaledUp)} also hold the replicas that a runbook adds`),
    hasAutoscaler &&
      assumed("autoscaled workloads need the replicas that they reach in the trials, not their maximum"),
    !cluster.survive.includes("anyCluster") &&
      assumed("no cluster is lost while its centres work", "--survive anyCluster"),
    ...untestedObjectiveAssumptions(setup),
  ].filter((assumption) => assumption !== false);
}

function abandonedClusterAssumptions({ expected, lost, abandoned }: Proof): Assumption[] {
  if (!expected || abandoned === undefined) return [];
  return [
    assumed(
      `with ${lost} lost, cluster ${listText(abandoned)} has no control plane, and its users move to another; its nodes are still sized to replace the lost pods`,
    ),
  ];
}

/**
 * Names the objectives whose failures are not among the losses of `--survive`. The loss of a cluster is the default, but it
 * does not test an objective for the site that the cluster fills.
 */
function untestedObjectiveAssumptions({ opened, model, cluster }: PlanSetup): Assumption[] {
  const { objectives = [] } = opened.parsed.scenario.spec;
  const selectors = objectives.flatMap((objective) => selectorsOf(objective) ?? []);
  const missingLosses = SURVIVALS.filter(
    (loss) =>
      !cluster.survive.includes(loss) && selectors.some((selector) => lossThatTests(selector) === loss),
  );
  if (missingLosses.length === 0) return [];
  const untested = selectors.filter((selector) =>
    missingLosses.some((loss) => lossThatTests(selector) === loss),
  );
  const distinct = [...new Map(untested.map((selector) => [JSON.stringify(selector), selector])).values()];
  const option = `--survive ${[...cluster.survive, ...missingLosses].join(" ")}`;
  return [assumed(`the objectives under ${selectorsText(distinct, model.terms)} are not tested`, option)];
}
