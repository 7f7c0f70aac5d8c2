import { type Assumption, assumed } from "../../base/assumption.ts";
import { selectorsText } from "../../base/failures/failure-selectors.ts";
import { assumptionPhrases } from "../../base/released-assumptions.ts";
import { listText, nameText } from "../../base/words.ts";
import type { DesignPlan } from "../../capacity/designs/plan-designs.ts";
import { currentCounts } from "../../capacity/pools.ts";
import { externalPricePerHour } from "../../cluster/model/prices.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import { FENCE_TIME } from "../../scenario/applications/runbook-steps.ts";
import { recoversHome } from "../../scenario/designs/arrangement.ts";
import { fullReference } from "../../scenario/scalars.ts";
import { layoutName, omissionText } from "./words.ts";

/** Returns phrases, because the answer's list is that of plan.json. */
export function assumptionsOf(plan: DesignPlan): string[] {
  const assumptions = [
    ...omittedLayoutAssumptions(plan),
    ...hardwareAssumptions(plan),
    ...runbookAssumptions(plan),
    ...failureAssumptions(plan),
    ...storeAssumptions(plan),
    ...searchAssumptions(plan),
  ];
  return assumptionPhrases(assumptions.filter((assumption) => assumption !== false));
}

/** An entry is false if its assumption does not apply to the plan. */
type Entries = (Assumption | false)[];

function omittedLayoutAssumptions(plan: DesignPlan): Entries {
  const explained = plan.omitted.filter((omission) => omissionText(omission) !== undefined);
  return Array.from(Map.groupBy(explained, omissionText), ([reason, omissions]) => {
    const layouts = listText(omissions.map(({ layout }) => layoutName(layout, plan)));
    return assumed(`not tried: ${layouts}, because ${reason}`);
  });
}

function hardwareAssumptions({ basis, best }: DesignPlan): Entries {
  const { model, pools, opened } = basis;
  const storageOnNodes = new Set(
    model.storage?.flatMap(({ of, isShared }) => (isShared ? [] : nameText(of))),
  );
  const existingPools = Object.keys(currentCounts(opened.parsed.scenario));
  const nodeCountOf = (pool: string): number =>
    (best?.nodes?.standing[pool] ?? 0) + (best?.nodes?.added[pool] ?? 0);
  const newPools = pools
    .map(({ name }) => name)
    .filter((name) => !existingPools.includes(name) && nodeCountOf(name) > 0);
  const externalServices = externalPricePerHour(model) > 0 ? ", external services" : "";
  return [
    storageOnNodes.size > 0 &&
      assumed(
        `the replicas of ${listText([...storageOnNodes])} follow the nodes of each design, and get no runbook steps`,
        "storage",
      ),
    newPools.length > 0 &&
      assumed(`${listText(newPools)} can have the nodes and prices of another centre's pool`),
    assumed(
      `prices cover nodes${externalServices} and control planes, and no links, storage, floor space or people`,
    ),
  ];
}

function runbookAssumptions({ basis, goal }: DesignPlan): Entries {
  const { times, stores } = basis;
  // Without the time to decide, no design has a runbook.
  const hasRunbooks = times.decide !== undefined;
  return [
    times.runbook !== undefined &&
      assumed(`people need the times of runbook "${times.runbook}"`, "plan.layouts.times"),
    hasRunbooks &&
      times.fence === undefined &&
      assumed(`it takes ${FENCE_TIME} to fence etcd or one store`, "plan.layouts.times.fence"),
    hasRunbooks &&
      times.addNodes === undefined &&
      recoversHome(basis, goal) &&
      assumed("no nodes can be had during an outage", "plan.layouts.times.addNodes"),
    times.promoteAfter === undefined &&
      stores.length > 0 &&
      assumed("only people promote a standby cluster", "plan.layouts.promoteAfter"),
  ];
}

function failureAssumptions({ basis, goal }: DesignPlan): Entries {
  const names = goal.tested.map((selector) => selectorsText([selector], basis.model.terms));
  const failures = `the failures are ${listText(names, Infinity)}`;
  const bySource = {
    survive: assumed(failures, "--survive"),
    objectives: assumed(`${failures}, as the objectives name them`),
    standard: assumed(`${failures}, the standard ones`),
  };
  return [
    bySource[goal.source],
    basis.remote.length > 0 && assumed(`production runs in ${basis.homeSite}`, "plan.layouts.home"),
  ];
}

function storeAssumptions(plan: DesignPlan): Entries {
  const { stores, opened } = plan.basis;
  const { data = [] } = opened.parsed.scenario.spec;
  const unplaced = stores.filter(({ isPlaced }) => !isPlaced).map(({ of }) => nameText(of));
  const unmodelled = unmodelledStores(plan);
  const withCopies = data.filter(({ copies }) => copies !== undefined).map(({ of }) => nameText(of));
  return [
    unplaced.length > 0 && assumed(`the members of ${listText(unplaced)} go where their manifests let them`),
    unmodelled.length > 0 &&
      assumed(`no design copies or restores the data of ${listText(unmodelled)}`, "applications.rules"),
    withCopies.length > 0 &&
      assumed(`the copies of ${listText(withCopies)} in spec.data stay where they are`),
  ];
}

function searchAssumptions({ basis }: DesignPlan): Entries {
  const { spec } = basis.opened.parsed.scenario;
  const hasNodeAutoscaler = [spec, ...(spec.clusters ?? [])].some(
    ({ autoscaling }) => autoscaling?.nodes !== undefined,
  );
  return [
    spec.plan?.pools !== undefined && assumed("only the pools of plan.pools change their size"),
    hasNodeAutoscaler && assumed("the node autoscaler adds no nodes, except in today's design"),
    assumed("designs other than the answer had one run of each failure of a node or link"),
  ];
}

/** The workloads that probably hold data, but are no application. */
export function unmodelledStores({ basis: { model, opened } }: DesignPlan): string[] {
  const described = [
    ...(model.applications ?? []).flatMap(({ members }) => members.map(({ workload }) => workload)),
    ...(opened.parsed.scenario.spec.data ?? []).flatMap(({ of, copies }) =>
      copies ? fullReference(of) : [],
    ),
  ];
  const stateful = model.objects.filter(({ kind }) => kind === "StatefulSet").map(subjectOf);
  return [...new Set([...stateful, ...(model.unreplicatedStores ?? [])])]
    .filter((of) => !described.includes(of))
    .map(nameText);
}
