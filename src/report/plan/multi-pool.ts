/** Puts the result of `seatrial plan` for several node pools into words, for the terminal and the report. */

import { qualifiedName } from "../../base/metrics/subject.ts";
import { counted } from "../../base/text-table.ts";
import { termFor } from "../../base/topology-terms.ts";
import { capitalised, listText } from "../../base/words.ts";
import { lossText } from "../../capacity/detail-text.ts";
import type { MultiPoolReport, PlanAlternative } from "../../capacity/multi-pool-report.ts";
import { workersIn } from "../../capacity/pools.ts";
import type { Proof } from "../../capacity/verifier.ts";
import type { Counts } from "../../placement/pools/counts.ts";
import type { Note } from "../data/report.ts";
import { constraintsOf } from "../phrases/constraints.ts";
import { riskClause } from "../risk-text.ts";
import type { SearchAnswer } from "./answer.ts";
import { growthText, lastingText } from "./growth.ts";
import { costSentence, type Money, moneyOf } from "./money.ts";
import { poolTable } from "./pool-table.ts";
import { gapText, lossesText, percent, shortfallText, type Terms } from "./words.ts";

export function todayAnswer(report: MultiPoolReport, terms: Terms, isRefuted: boolean): SearchAnswer {
  const { plan, proofs, settled } = report;
  const { counts } = plan.search;
  const money = moneyOf(report);
  const failed = proofs.filter(({ met }) => !met).map((proof) => failedProofNote(proof, terms));
  const today = todayNotes(report, terms, isRefuted);
  if (counts === null || !settled) {
    const { verdict, advice = [] } = noAnswer(report, terms);
    const reasons = [...advice.map((text) => ({ text })), ...failed];
    return {
      sentences: verdict,
      notes: [],
      table: undefined,
      confirmation: undefined,
      reasons,
      context: plan.now.fits ? [] : today,
    };
  }
  const context = [...alternativeLines(report, money, terms), ...certaintyLines(report, money)];
  return {
    sentences: verdictOf(report, counts, terms),
    notes: [...plannedGrowthLines(report), ...cutShortLines(report)],
    table: poolTable(report, counts, money, terms),
    confirmation: report.simulated ? confirmationOf(report) : undefined,
    reasons: oneLessNotes(report, terms),
    context: [...today, ...context.map((text) => ({ text })), ...onePoolNotes(report)],
  };
}

/** That the pods fit on today's nodes says nothing if a simulation has rejected as many. */
function todayNotes(
  { plan, proofs, now, riskToday }: MultiPoolReport,
  terms: Terms,
  isRefuted: boolean,
): Note[] {
  if (!plan.now.fits)
    return [{ text: `The current nodes are not enough: ${shortfallText(plan.now, terms)}.` }];
  if (riskToday !== undefined && !isRefuted)
    return [
      { text: `The current nodes have the capacity, but can miss an objective: ${riskClause(riskToday)}.` },
    ];
  const hasMore = (counts: Counts): boolean =>
    Object.entries(now).some(([pool, count]) => count > (counts[pool] ?? 0));
  const mayBeTooFew = isRefuted || proofs.some(({ met, counts }) => !met && !hasMore(counts));
  return mayBeTooFew ? [] : [{ text: "The current nodes are enough." }];
}

function verdictOf(report: MultiPoolReport, counts: Counts, terms: Terms): string[] {
  const { pools, load, growth, simulated, stopped, outagesAsToday = [] } = report;
  const lost = [...new Set(outagesAsToday.map(({ of }) => qualifiedName(of)))];
  const except = lost.length === 0 ? "" : `, except for ${listText(lost, 1)}`;
  const conditions = [
    ...(stopped === true ? ["in the interrupted search"] : []),
    ...(load === undefined
      ? []
      : [load === "hpaMax" ? "at the HPA maximum" : `at ${percent(load)} of today's load`]),
    ...(load === undefined && growth !== undefined ? ["for today's load"] : []),
    ...(simulated ? [] : ["by placement"]),
  ];
  const claim = `${nodesText(report, counts, terms)} ${claimText(report, workersIn(pools, counts), terms)}${except}.`;
  const sentence = capitalised([...conditions, claim].join(", "));
  if (growth === undefined) return [sentence, costSentence(report, counts)];
  // The label is about the planned nodes, so it must not stand beside a shortage of today's.
  if (growth.isShortNow)
    return [sentence, "The current nodes have no room for growth: they are not enough today."];
  return [`With ${growthText(growth.projection)}, the current nodes last ${lastingText(growth)}.`, sentence];
}

/** For example `survive the loss of any zone`. `subjects` decides the form of the verb. */
export function claimText({ survive, drained = 0 }: MultiPoolReport, subjects: number, terms: Terms): string {
  const s = subjects === 1 ? "s" : "";
  const claim =
    survive.length === 0 ? `run${s} all pods` : `survive${s} the loss of ${lossesText(survive, terms)}`;
  return drained === 0 ? claim : `${claim} with ${counted(drained, "node")} drained`;
}

/** Pools are often limited in the same way, so each cause is given once, from a simulation if there is one. */
function oneLessNotes({ plan, proofs }: MultiPoolReport, terms: Terms): Note[] {
  const simulated = proofs
    .filter(({ met }) => !met)
    .map((proof) => ({
      cause: constraintsOf(proof.left)[0]?.reason ?? proof.detail,
      note: failedProofNote(proof, terms),
    }));
  const placed = plan.oneLess
    .filter(({ pool, answer }) => !answer.fits && !proofs.some((proof) => proof.pool === pool))
    .map(({ pool, answer }) => ({
      cause: constraintsOf(answer.left)[0]?.reason ?? shortfallText(answer, terms),
      note: {
        text: `With one node fewer in ${pool}, ${shortfallText(answer, terms)}.`,
        health: "down" as const,
      },
    }));
  const byCause = Map.groupBy([...simulated, ...placed], ({ cause }) => cause);
  return [...byCause.values()].flatMap(([first]) => first?.note ?? []);
}

/** With a choice of types, the search rarely tries every cheaper mix. Otherwise that is only context. */
function cutShortLines({ pools, plan: { search }, stopped }: MultiPoolReport): string[] {
  if (search.proven || stopped || !pools.some(({ isCandidate }) => isCandidate)) return [];
  return ["The search among mixes of types was cut short, so a cheaper mix may exist."];
}

function plannedGrowthLines({ growth }: MultiPoolReport): string[] {
  if (growth?.planned === undefined) return [];
  const { planned } = growth;
  const lasting = planned.months === 0 ? "are too few in month 1" : `last ${lastingText(planned)}`;
  return [`The nodes for today's load ${lasting}; --months 12 plans for the growth.`];
}

/** For example `15 x m6i.2xlarge (5 per zone)`. Nodes of several kinds are only counted. */
export function nodesText(report: MultiPoolReport, counts: Counts, terms: Terms): string {
  const groups = [...Map.groupBy(report.pools, ({ group }) => group).values()];
  const [pools, ...others] = groups.filter((group) => workersIn(group, counts) > 0);
  const total = workersIn(report.pools, counts);
  if (pools === undefined || others.length > 0) return counted(total, "node");
  const each = pools.map(({ name }) => counts[name] ?? 0);
  const zone = termFor("centre", terms);
  const zones = new Set(each).size === 1 ? `${each[0]} per ${zone}` : `${each.join(" + ")} by ${zone}`;
  return `${total} x ${pools[0]?.type ?? pools[0]?.group}${pools.length === 1 ? "" : ` (${zones})`}`;
}

/** The numbers are not a column beside the plan, where they would read as advice for all pools at once. */
function onePoolNotes({ now, plan }: MultiPoolReport): Note[] {
  const pools = Object.entries(plan.alone);
  if (pools.length < 2 || pools.some(([, least]) => least === null)) return [];
  return [
    {
      text: "Instead of the plan, you can resize one pool and keep today's nodes in all others. By placement, that one pool needs:",
      table: {
        header: ["POOL", "TODAY", "AT LEAST"],
        rows: pools.map(([name, least]) => [name, String(now[name] ?? 0), String(least)]),
      },
    },
  ];
}

function alternativeText({ nodes, cost }: PlanAlternative, money: Money): string {
  return counted(nodes, "node") + (money.isPriced ? ` (${money.text(cost)})` : "");
}

function alternativeLines(report: MultiPoolReport, money: Money, terms: Terms): string[] {
  const { withoutLosses, atHpaMax, autoscaled, survive, plan } = report;
  const text = (alternative: PlanAlternative): string => alternativeText(alternative, money);
  const lines: string[] = [];
  if (withoutLosses !== undefined) {
    const { cost } = plan.search;
    const price =
      cost > withoutLosses.cost
        ? `${money.text(cost, withoutLosses.cost)}: without that, ${text(withoutLosses)} would do`
        : "nothing extra";
    lines.push(`Surviving the loss of ${lossesText(survive, terms)} costs ${price}.`);
  }
  if (autoscaled.length > 0) {
    const sum = (key: "replicas" | "maxReplicas"): number =>
      autoscaled.reduce((all, one) => all + one[key], 0);
    const of =
      autoscaled.length === 1 ? autoscaled[0]?.workload : `${autoscaled.length} autoscaled workloads`;
    const need =
      atHpaMax === undefined ? "no counts within the limits were found" : `it takes ${text(atHpaMax)}`;
    const rest =
      sum("replicas") === sum("maxReplicas")
        ? ", the HorizontalPodAutoscaler maximum"
        : `. At the HorizontalPodAutoscaler maximum of ${sum("maxReplicas")} (--hpa-max), ${need}`;
    if (report.stopped !== true)
      lines.push(`The plan holds ${counted(sum("replicas"), "replica")} of ${of}${rest}.`);
  }
  return lines;
}

function certaintyLines({ plan: { search }, byPlacement }: MultiPoolReport, money: Money): string[] {
  const { cost, proven, tried, worseWithMore } = search;
  const bound = search.bound ?? 0;
  return [
    proven
      ? "Nothing cheaper is enough."
      : `The plan is ${gapText(cost, bound)} above the lower bound of ${money.text(bound)}, which assumes that pods pack without gaps. After ${counted(tried, "combination")}, a cheaper one may still exist.`,
    ...(byPlacement
      ? [`By placement ${counted(byPlacement.nodes, "node")} would do, but they failed in simulation.`]
      : []),
    ...worseWithMore.map(
      ({ kept, broken }) => `More nodes do not always help here: ${kept} is enough, but ${broken} is not.`,
    ),
  ];
}

function noAnswer(report: MultiPoolReport, terms: Terms): { verdict: string[]; advice?: string[] } {
  const { hopeless, plan, obstacle = hopeless } = report;
  if (plan.search.counts !== null) {
    const last = nodesText(report, plan.search.counts, terms);
    return { verdict: ["None of the node counts tried passed the simulation.", `The last were ${last}.`] };
  }
  if (obstacle === undefined)
    return { verdict: ["Interrupted before any node counts were found to be enough."] };
  if (hopeless !== undefined || typeof obstacle === "string")
    return { verdict: [`No number of nodes is enough: ${hopeless ?? obstacle}.`] };
  const [binding] = constraintsOf(obstacle.left);
  const first = obstacle.left.find((pod) => constraintsOf([pod])[0]?.text === binding?.text);
  const head = plan.search.proven
    ? "No node counts within the limits are enough."
    : `None of the ${plan.search.tried} combinations of node counts tried is enough.`;
  const verdict = [head, `With the most nodes, ${shortfallText(obstacle, terms)}.`];
  if (first === undefined) return { verdict };
  const advice = [
    `${first.pod}: ${binding?.text ?? (first.message || "it waits for a scheduling gate or for its PodGroup")}.`,
    "To size the nodes for the other pods, list these pods in the scenario's spec.plan.allowPending.",
  ];
  return { verdict, advice };
}

/** A sentence to append to a confirmation. It is empty if every drain finishes. */
export function unconfirmedDrainText(report: MultiPoolReport): string {
  const isBlocked = report.blockedDrains?.length || (report.drained && hasReasonAbout(report, "drain"));
  return isBlocked ? " The drain is not confirmed, because it may not finish." : "";
}

function hasReasonAbout(report: MultiPoolReport, condition: "drain" | "unscheduled"): boolean {
  const { reasons = [] } = report.byMonth ?? report;
  return reasons.some((reason) => "condition" in reason && reason.condition === condition);
}

function confirmationOf(report: MultiPoolReport): string {
  const { proofs, losses = 0, drained = 0 } = report;
  if (losses === 0 && drained === 0) return "Confirmed by simulation, but no loss was checked (--survive).";
  const passed = proofs.reduce(
    (sum, { met, lost, standsFor = 1 }) => sum + (met && lost !== undefined ? standsFor : 0),
    0,
  );
  const all = losses === 1 ? "the loss" : `each of the ${losses} losses`;
  const scope = passed >= losses ? all : `${passed} of the ${losses} losses`;
  const placed = passed < losses ? " Only placement checked the other losses." : "";
  const blocked = unconfirmedDrainText(report);
  const pods = hasReasonAbout(report, "unscheduled") ? "only pods that may wait lack" : "no pod lacks";
  const result =
    losses === 0
      ? ""
      : `: after ${scope}${drained > 0 && !blocked ? " and its worst drain" : ""}, ${pods} a node, and what recovers on today's nodes still recovers`;
  return `Confirmed by simulation${result}.${placed}${blocked}`;
}

function failedProofNote({ pool, lost, left, detail, replay, placed }: Proof, terms: Terms): Note {
  const what = pool === undefined ? "With the last counts tried" : `With one node fewer in ${pool}`;
  const result =
    left.length > 0
      ? shortfallText(placed ?? { fits: false, lost, left }, terms)
      : `${lost === undefined ? "" : `when ${lossText(lost, terms)} fails, `}${detail}`;
  return { text: `${what}, ${result}.`, health: "down", command: replay };
}
