/** Names designs, objectives and misses in the words of the report of `seatrial plan --layouts`. */

import { selectorsText } from "../../base/failures/failure-selectors.ts";
import { METRICS } from "../../base/metrics/metric-table.ts";
import { amountText, shortBoundText } from "../../base/metrics/metric-text.ts";
import { pendingReasonText } from "../../base/metrics/pending-reasons.ts";
import { fractionText } from "../../base/metrics/remaining-capacity.ts";
import { parseSubject } from "../../base/metrics/subject.ts";
import { exceptionText } from "../../base/objective-subjects.ts";
import { termFor } from "../../base/topology-terms.ts";
import { sumOf } from "../../base/units/lists.ts";
import { HOURS_PER_MONTH } from "../../base/units/time.ts";
import { countText, listText, nameText } from "../../base/words.ts";
import type { LayoutOmission } from "../../capacity/designs/candidates.ts";
import type { Design } from "../../capacity/designs/design.ts";
import type { DesignMiss } from "../../capacity/designs/misses.ts";
import type { DesignPlan } from "../../capacity/designs/plan-designs.ts";
import type { RatedDesign } from "../../capacity/designs/search.ts";
import { NO_FAILURE } from "../../capacity/designs/trial.ts";
import { DATA_METRICS } from "../../experiments/runner/objectives.ts";
import { currencyPrefix } from "../../kube/machines/currencies.ts";
import type { PendingPod } from "../../placement/pools/pending-pods.ts";
import { hasOneCluster } from "../../scenario/designs/arrangement.ts";
import { isOnLatency, type Objective } from "../../scenario/objectives.ts";
import { outageText } from "../phrases/harms.ts";
import { riskClause } from "../risk-text.ts";

type Context = Pick<DesignPlan, "basis" | "goal">;

/** Sums and differences are computed from this rounded figure, so that the reader can check them. */
export function monthly({ price }: Pick<RatedDesign, "price">): number {
  return Math.round(price * HOURS_PER_MONTH);
}

export function moneyText(amount: number, { basis }: Context): string {
  return currencyPrefix(basis.currency) + amountText(amount, "times");
}

/** For example `€450 less`. */
export function differenceText(one: RatedDesign, base: RatedDesign, plan: Context): string {
  const change = monthly(one) - monthly(base);
  return change === 0
    ? "the same price"
    : `${moneyText(Math.abs(change), plan)} ${change < 0 ? "less" : "more"}`;
}

/** The members in each centre, such as `2+2+1`. */
export function etcdText({ etcd }: Design, { basis }: Context): string {
  const isAtHome = basis.remote.every((centre) => !etcd?.[centre]);
  return etcd === undefined
    ? ""
    : [...basis.home, ...(isAtHome ? [] : basis.remote)].map((centre) => etcd[centre] ?? 0).join("+");
}

/** A short name for a table. */
export function designName(design: Design, plan: Context): string {
  const name = layoutName(design.layout, plan);
  return design.etcd !== undefined && hasOneCluster(design)
    ? `${name}, etcd ${etcdText(design, plan)}`
    : name;
}

export function layoutName(layout: Design["layout"], { basis }: Context): string {
  return {
    today: "today",
    homeOnly: `${basis.homeSite} only`,
    backups: "restore from backups",
    witness: "witness",
    stretched: "stretched",
    coldStandby: "cold standby",
    warmStandby: "warm standby",
    hotStandby: "hot standby",
    clusterPerCentre: `a cluster in each ${termFor("centre", basis.model.terms)}`,
  }[layout];
}

/** A phrase for a sentence, such as `a stretched cluster with etcd 1+1+1`. */
export function designPhrase(design: Design, plan: Context): string {
  const { homeSite, remote, stores } = plan.basis;
  const etcd = design.etcd === undefined ? "" : ` with etcd ${etcdText(design, plan)}`;
  const hasBackups = stores.some(({ backupIn }) => backupIn.some((centre) => remote.includes(centre)));
  const atHome = `a cluster in ${homeSite}`;
  return {
    today: "today's",
    homeOnly: `${atHome} alone${hasBackups ? `, with backups in ${listText(remote)}` : etcd}`,
    backups: `${atHome}, with backups to restore in ${listText(remote)}`,
    witness: `${atHome} with a witness for etcd in ${remote[0]}`,
    stretched: `a stretched cluster${etcd}`,
    coldStandby: `${atHome} with a cold standby`,
    warmStandby: `${atHome} with a warm standby`,
    hotStandby: `${atHome} with a hot standby`,
    clusterPerCentre: layoutName("clusterPerCentre", plan),
  }[design.layout];
}

function metricName({ metric }: Objective): string {
  return metric === "rto" || metric === "rpo"
    ? metric.toUpperCase()
    : (METRICS.Scenario.find(metric)?.label.toLowerCase() ?? metric);
}

export function metricValue(value: number, { metric }: Objective): string {
  return amountText(value, METRICS.Scenario.find(metric)?.unit ?? "");
}

/** For example `RTO of gateway ≤ 5m under any node or any centre`. With `isShort`, several failures are only counted. */
export function objectiveText(objective: Objective, { basis }: Context, isShort = false): string {
  const { of, except, under = [] } = objective;
  const unit = METRICS.Scenario.find(objective.metric)?.unit ?? "";
  const subject =
    of === "*" || of === "cluster" ? "" : ` of ${isShort ? parseSubject(of).name : nameText(of)}`;
  const named = under.find((one) => one === "anyCentre") ?? under.at(-1) ?? "anyNode";
  const failures =
    isShort && under.length > 1
      ? `${selectorsText([named], basis.model.terms)} etc.`
      : selectorsText(under, basis.model.terms);
  const isAfterFailure =
    METRICS.Scenario.find(objective.metric)?.onlyAfterFailure === true ||
    DATA_METRICS.includes(objective.metric) ||
    (isOnLatency(objective) && under.length > 0);
  return `${metricName(objective)}${subject}${exceptionText(of, except)} ${shortBoundText(objective, unit)}${isAfterFailure ? `${isShort ? "," : " under"} ${failures}` : ""}`;
}

/** A design that failed keeps the nodes with which it failed, so the table can have another price under the same name. */
export function monthlyPriceText(one: RatedDesign, plan: DesignPlan): string {
  const listed = plan.shown.find(
    ({ assessment }) => designName(assessment.design, plan) === designName(one.design, plan),
  )?.assessment;
  const [own, other] = [one, listed].map((design) =>
    sumOf(Object.values(design?.nodes?.standing ?? {}), (count) => count),
  );
  const nodes =
    own && other && own !== other ? `, with ${countText(own, "node")} instead of the table's ${other}` : "";
  return `${moneyText(monthly(one), plan)} a month${nodes}`;
}

/** The objective with the bound that a design reaches, or without a value its absence, such as `With RTO of web ≤ 48m, site city`. */
export function changedObjectiveText(objective: Objective, value: number | undefined, plan: Context): string {
  if (value === undefined) return `Without ${objectiveText(objective, plan, true)}`;
  // The bound is rounded so that the design still meets it.
  const step = value >= 10 ? 1 : value < 1 && isOnLatency(objective) ? 0.001 : 0.01;
  const bound =
    objective.atMost === undefined
      ? { atLeast: value }
      : { atMost: Math.ceil(Number((value / step).toFixed(6))) * step };
  return `With ${objectiveText({ ...objective, ...bound }, plan, true)}`;
}

/** A clause, such as `under centre a lost, the RTO of shop/web is 47m (objective: 5m)`. */
export function missText(miss: DesignMiss, plan: Context): string {
  const when =
    miss.failure === NO_FAILURE.name ? "even without a failure" : miss.failure && `under ${miss.failure}`;
  return `${when ? `${when}, ` : ""}${causeText(miss, plan)}`;
}

function causeText(miss: DesignMiss, plan: Context): string {
  switch (miss.kind) {
    case "objective": {
      const objective = plan.goal.objectives[miss.objective];
      const of = nameText(miss.of);
      if (objective === undefined) return "an objective is missed";
      if (miss.value === null)
        return DATA_METRICS.includes(objective.metric)
          ? `no copy of ${of} is left`
          : `${of} does not recover`;
      const bound = metricValue(objective.atMost ?? objective.atLeast ?? 0, objective);
      return `the ${metricName(objective)} of ${of} is ${metricValue(miss.value, objective)} (objective: ${bound})`;
    }
    case "placement":
      return `${riskClause(miss.risk)}${miss.risk.fix ? ` (try: ${miss.risk.fix.changes.join("; ")})` : ""}`;
    case "unmeasured": {
      const objective = plan.goal.objectives[miss.objective];
      return `no run measures ${objective ? objectiveText(objective, plan) : "an objective"}`;
    }
    case "outage":
      return outageText(miss.outage);
    case "noNodes":
      return "no node is left";
    case "pending": {
      const { length, 0: first } = miss.pods;
      const why = first && miss.failure === NO_FAILURE.name ? ` (${first.pod}${reasonText(first)})` : "";
      return `${countText(length, "pod")} ${length === 1 ? "stays" : "stay"} Pending${why}`;
    }
    case "capacity":
      return `only ${fractionText(miss.fraction)} of the load fits`;
    case "overload":
      return `the ${fractionText(miss.fraction)} of the pods that are left cannot carry the load`;
    case "unluckyOrder":
      return `after the loss of ${miss.placement.lost}, ${miss.placement.left[0]?.pod} stays Pending if other pods are replaced first`;
    case "unreplaced":
      return (
        miss.cause ?? `${countText(miss.pods, "lost pod")} ${miss.pods === 1 ? "is" : "are"} never replaced`
      );
    case "unsized": {
      const { obstacle } = miss;
      if (typeof obstacle === "string") return obstacle;
      const [first] = obstacle.left;
      const when = obstacle.lost === undefined ? "" : ` after the loss of ${obstacle.lost}`;
      return `no number of nodes is enough${first ? `, because ${first.pod} stays Pending${when}${reasonText(first)}` : when}`;
    }
    case "invalid":
      return `its scenario is not valid (${miss.errors[0]})`;
  }
}

function reasonText({ reasons }: PendingPod): string {
  return reasons === undefined ? "" : `: ${pendingReasonText(reasons)}`;
}

/** Returns undefined if the reason is plain from the topology, or is the user's own choice. */
export function omissionText(omission: LayoutOmission): string | undefined {
  switch (omission.cause) {
    case "managed":
      return "a managed control plane stays in one region";
    case "noBackup":
      return `${nameText(omission.of)} has no backup outside the home site (data[].backup)`;
    case "noRestore":
      return `Seatrial knows no documented restore for ${nameText(omission.of)}`;
    case "noTimes":
      return "there is no time to decide (plan.layouts.times)";
    case "choices":
      return "the choices in plan.layouts do not fit it";
    case "excluded":
    case "centres":
    case "noRecovery":
      return undefined;
  }
}
