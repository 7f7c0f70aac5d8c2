/** The answer of `seatrial plan --layouts`, as sentences and tables that the terminal and the report share. */
import { type ClassifiedFailure, selectorsText } from "../../base/failures/failure-selectors.js";
import { amountText } from "../../base/metrics/metric-text.js";
import { namePattern } from "../../base/name-pattern.js";
import type { TextTable } from "../../base/text-table.js";
import { groupedBy, sortTexts } from "../../base/units/lists.js";
import { countText, listText, nameText } from "../../base/words.js";
import { isAmong, recoversHome } from "../../capacity/designs/goal.js";
import { recoverySeconds } from "../../capacity/designs/misses.js";
import type { ChosenDesign, DesignPlan } from "../../capacity/designs/plan-designs.js";
import type { Assessment } from "../../capacity/designs/search.js";
import type { Alternative, Conflicting } from "../../capacity/designs/trade-offs.js";
import { isIntact } from "../../capacity/designs/trial.js";
import { outagesText } from "../../capacity/detail-text.js";
import { currentCounts } from "../../capacity/pools.js";
import { DATA_METRICS } from "../../experiments/runner/objectives.js";
import { subjectOf } from "../../kube/rules/workload-kinds.js";
import { hasLostData } from "../../outages/data-losses.js";
import { fullReference } from "../../scenario/scalars.js";
import { fractionText } from "../disaster-text.js";
import { changesFromToday, storeTexts } from "./changes.js";
import { addedLatencyText, designTable, shownDesigns, writeLatencyOf } from "./table.js";
import {
  changedObjectiveText,
  designName,
  designPhrase,
  differenceText,
  layoutName,
  metricValue,
  missText,
  moneyText,
  monthly,
  objectiveText,
  omissionText,
} from "./words.js";

export interface DesignAnswer {
  readonly verdict: readonly string[];
  /** What decides the verdict, or limits it. */
  readonly warnings: readonly string[];
  readonly table: TextTable;
  /** Why the designs in the table fail. Those that are cheaper than the answer come first. */
  readonly reasons: readonly { readonly text: string; readonly isCheaper: boolean }[];
  /** What each objective costs, in short and in sentences. */
  readonly tradeOffs: TextTable | undefined;
  readonly alternatives: readonly string[];
  readonly changes: readonly string[];
  /** How the designs were decided. */
  readonly method: string;
  readonly assumptions: readonly string[];
}

export function designAnswer(plan: DesignPlan): DesignAnswer {
  const { best, shown } = plan;
  const model = shown.find(({ assessment }) => assessment === best)?.model;
  return {
    verdict: best ? [choiceText({ ...plan, best })] : conflictTexts(plan),
    warnings: warningsOf(plan),
    table: designTable(plan),
    reasons: reasonsOf(plan),
    tradeOffs: best && plan.tradeOffs.length > 0 ? tradeOffTable(best, plan) : undefined,
    alternatives: best ? [...unsearchedTexts(plan), ...alternativesOf(best, plan)] : [],
    changes: best && model ? changesFromToday(best, model, plan) : [],
    method: methodText(plan),
    assumptions: [...plan.basis.priceDoubts, ...assumptionsOf(plan)],
  };
}

/** For example `meets every objective`. */
export function claimText({ goal, basis, untested }: Omit<ChosenDesign, "best">): string {
  return goal.objectives.length > 0 && untested.length === 0
    ? "meets every objective"
    : `survives ${selectorsText(goal.tested, basis.model.terms)}`;
}

export function choiceText(plan: ChosenDesign): string {
  const { best } = plan;
  const price = `${moneyText(monthly(best), plan)} a month`;
  return `The cheapest of ${countText(plan.designs.length, "design")} that ${claimText(plan)} is ${designPhrase(best.design, plan)}: ${price}.`;
}

function conflictTexts(plan: DesignPlan): string[] {
  const { conflict, goal, designs } = plan;
  const none = `None of ${countText(designs.length, "design")}`;
  const objectives = conflict
    .flatMap(({ objective }) => goal.objectives[objective] ?? [])
    .map((one) => objectiveText(one, plan));
  const metBy = conflict[0]?.metBy;
  const miss = metBy?.misses.find(({ kind }) => kind === "objective") ?? metBy?.misses[0];
  if (metBy !== undefined && miss !== undefined)
    return [
      miss.kind === "objective" ? `The objectives conflict. ${none} meets them all.` : `${none} passes.`,
      `The cheapest that meets ${objectives[0]} is ${designPhrase(metBy.design, plan)}, but ${missText(miss, plan)}.`,
    ];
  if (objectives.length === 0) return [`${none} passes, and looser bounds would not change that.`];
  if (objectives.length === 1) return [`${none} meets this objective: ${objectives[0]}.`];
  return [`${none} meets these objectives together: ${objectives.join("; ")}.`];
}

function warningsOf(plan: DesignPlan): string[] {
  const { basis, goal, best, untested } = plan;
  const { times } = basis;
  const missing = (["restoreEtcd", "promote"] as const).filter(
    (step) => times[step] === undefined && (step === "promote" ? basis.stores.length > 0 : basis.hasEtcd),
  );
  const needsPeople = goal.places.some(({ needsRecovery }) => needsRecovery);
  return [
    ...plan.conflict.flatMap((one) => relaxedText(one, plan)),
    ...(best ? [] : unsearchedTexts(plan)),
    ...capacityTexts(plan).map((text) => text + packingText(plan)),
    needsPeople &&
      times.decide === undefined &&
      "Only automatic recovery counts, because the scenario has no times for people. Add plan.layouts.times to try runbooks too.",
    needsPeople &&
      times.decide !== undefined &&
      missing.length > 0 &&
      `The runbooks lack steps, because plan.layouts.times has no ${listText(missing)}.`,
    ...(best ? [...uncoveredTexts(best, plan), ...unevenTexts(best)] : []),
    ...untested.map(
      (one) => `Not tested, because --survive names other failures: ${objectiveText(one, plan)}.`,
    ),
    !best &&
      unmodelledStores(plan).length > 0 &&
      `No design copies or restores ${listText(unmodelledStores(plan))}, which no rule in applications describes.`,
    !best &&
      goal.source !== "survive" &&
      basis.opened.parsed.scenario.spec.objectives?.some(({ under }) => under === undefined) === true &&
      "An objective without under applies to every failure that is tried, such as the isolation of a centre.",
    basis.controlPlanePrice === undefined &&
      "The prices leave out the control plane, in which the designs differ. Set controlPlane.price.",
  ].filter((text) => text !== false);
}

/** The workloads that probably hold data, but are no application. */
function unmodelledStores({ basis: { model, opened } }: DesignPlan): string[] {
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

function relaxedText({ objective: index, relaxed }: Conflicting, plan: DesignPlan): string | [] {
  const objective = plan.goal.objectives[index];
  if (objective === undefined || relaxed === undefined) return [];
  const { assessment, value } = relaxed;
  const price = `${moneyText(monthly(assessment), plan)} a month`;
  return `${changedObjectiveText(objective, value, plan)}: ${designPhrase(assessment.design, plan)}, for ${price}.`;
}

/** If no design loses less data with the home site, one with the primary elsewhere still may. */
function unsearchedTexts({ basis, goal, tradeOffs, conflict }: DesignPlan): string[] {
  const { home, homeSite, remote, stores, model } = basis;
  const unmet = goal.objectives.filter(
    ({ metric, under }, index) =>
      (tradeOffs[index]?.stricter === null || conflict.some(({ objective }) => objective === index)) &&
      DATA_METRICS.includes(metric) &&
      goal.places.some((loss) => loss.site === homeSite && isAmong(under, loss)),
  );
  const isAtHome = (centre: number): boolean => home.includes(model.topology.centres[centre]?.name ?? "");
  const kept = stores.filter(
    ({ of, application: { serves, primaryIn } }) =>
      serves !== "quorum" && primaryIn.every(isAtHome) && unmet.some((one) => namePattern(one.of).test(of)),
  );
  if (kept.length === 0 || remote.length === 0) return [];
  const names = listText(kept.map(({ of }) => nameText(of)));
  return [
    `Not searched: a primary of ${names} outside ${homeSite}, which may lower the RPO. To try it, set primaryIn: [${remote[0]}] in applications.rules and plan again.`,
  ];
}

function capacityTexts(plan: DesignPlan): string[] {
  const { basis, goal, best, otherCapacity: other } = plan;
  if (best === undefined || !recoversHome(basis, goal)) return [];
  const priceText = (one: Assessment): string => {
    const isSame = designName(one.design, plan) === designName(best.design, plan);
    const setting = `plan.layouts.capacity: ${Math.floor(100 * (other?.fraction ?? 1))}%`;
    return `${isSame ? "this design" : designPhrase(one.design, plan)} costs ${moneyText(monthly(one), plan)} (${setting})`;
  };
  const lost = `When ${basis.homeSite} is lost`;
  if (goal.capacity === 1)
    return other?.best && other.best.price < best.price
      ? [
          `${lost}, all pods still have a node. For today's ${fractionText(other.fraction)} of them, ${priceText(other.best)}.`,
        ]
      : [];
  const carried = Math.min(
    1,
    ...best.trials.filter(({ losesHome }) => losesHome).map((trial) => trial.carried),
  );
  if (carried === 1) return [];
  const required = `${basis.choices.capacity === undefined ? "today" : "required"}: ${fractionText(goal.capacity)}`;
  const full = other?.best ? `For all of it, ${priceText(other.best)}.` : "No design holds all of it.";
  return [
    `${lost}, the remaining nodes hold ${fractionText(carried)} of the load (${required}), and the RTO assumes that this is enough. ${full}`,
  ];
}

/** A plan counts the pods that have a node. `seatrial run` adds up their requests, which ignores how they pack. */
function packingText({ designs: [today], best }: DesignPlan): string {
  const [text = ""] = [today, best].flatMap((one) =>
    (one?.trials ?? []).flatMap(({ losesHome, carried, outcome }) => {
      const { fraction = 1, later } = outcome?.carriedLoad ?? {};
      const [whole, summed] = [fractionText(carried), fractionText(later?.fraction ?? fraction)];
      return losesHome && carried > 0 && whole !== summed
        ? ` The ${whole} counts whole pods; run adds up their requests, and shows ${summed}.`
        : [];
    }),
  );
  return text;
}

/** An even spread leaves it to the scheduler which centre gets a further replica, and the result can depend on that. */
function unevenTexts({ design, trials }: Assessment): string[] {
  const { replicaCentres = {} } = trials.find(isIntact) ?? {};
  const uneven = design.stores.filter(({ centres, replicas }) => centres && replicas % centres.length !== 0);
  return uneven.slice(0, 1).map(({ store: { of }, centres = [] }) => {
    const inPrimary = (replicaCentres[of] ?? []).filter((centre) => centres.includes(centre));
    return `The scheduler decides which centre gets most replicas of ${listText(uneven.map(({ store }) => nameText(store.of)))}. The first run had ${nameText(of)} in ${sortTexts(inPrimary).join(", ")}.`;
  });
}

/** The harm that the chosen design suffers without missing an objective. */
function uncoveredTexts({ trials }: Assessment, plan: DesignPlan): string[] {
  const harms = trials.map((trial) => {
    const { failure, findings, caches, outcome } = trial;
    const outages = findings.outages.filter(({ of }) => !caches.includes(of));
    // A lost quorum matters through the Services and the data that it takes with it.
    const effects = outages.filter(({ kind }) => kind !== "quorum");
    const losses = (outcome?.stores ?? []).filter(
      (one) => hasLostData(one) && !one.rpo?.censored && !isBounded(one.store, failure, plan),
    );
    const bound = Math.max(
      ...plan.goal.objectives.flatMap(({ metric, under, atMost }) =>
        metric === "rto" && isAmong(under, failure) ? (atMost ?? []) : [],
      ),
    );
    const slow = (outcome?.rows ?? []).flatMap(({ of, rto }) =>
      bound > 0 &&
      rto?.course === "recovers" &&
      rto.value > bound &&
      rto.value > (recoverySeconds(trial, plan.goal) ?? 0)
        ? `${nameText(of)} takes ${amountText(rto.value, "s")} to recover`
        : [],
    );
    const texts = [
      ...(outages.length > 0 ? [outagesText(effects.length > 0 ? effects : outages)] : []),
      ...slow,
      ...losses.map(
        ({ store, rpo }) => `${nameText(store)} loses ${amountText(rpo?.value ?? 0, "s")} of writes`,
      ),
    ];
    return {
      failure: failure.name,
      texts,
      weight: outages.length * trials.length + slow.length + losses.length,
    };
  });
  const [worst] = harms.sort((a, b) => b.weight - a.weight);
  return worst?.weight
    ? [`Under ${worst.failure}, ${worst.texts.join(", and ")}. No objective covers that.`]
    : [];
}

function isBounded(store: string, failure: ClassifiedFailure, { goal }: DesignPlan): boolean {
  return goal.objectives.some(
    ({ metric, of, under }) =>
      DATA_METRICS.includes(metric) && namePattern(of).test(store) && isAmong(under, failure),
  );
}

function reasonsOf(plan: DesignPlan): DesignAnswer["reasons"] {
  const failed = shownDesigns(plan).flatMap(({ assessment }) => {
    const [miss] = assessment.misses;
    const isCheaper = assessment.nodes === undefined || assessment.price <= (plan.best?.price ?? Infinity);
    return miss === undefined
      ? []
      : {
          name: layoutName(assessment.design.layout, plan),
          why: missText(miss, plan),
          isCheaper: isCheaper || assessment.design.layout === "today",
        };
  });
  return [...groupedBy(failed, ({ why }) => why)]
    .map(([why, same]) => ({
      text: `${listText(
        same.map(({ name }) => name),
        4,
      )}: ${why}.`,
      isCheaper: same.some(({ isCheaper }) => isCheaper),
    }))
    .sort((a, b) => Number(b.isCheaper) - Number(a.isCheaper));
}

function tradeOffTable(best: Assessment, plan: DesignPlan): TextTable {
  const rows = plan.goal.objectives.map((objective, index) => {
    const { value, looser, stricter } = plan.tradeOffs[index] ?? {};
    const cell = ({ assessment, value: reached }: Alternative): string => {
      const change = monthly(assessment) - monthly(best);
      return `${reached === undefined ? "dropped" : metricValue(reached, objective)}: ${change < 0 ? "-" : "+"}${moneyText(Math.abs(change), plan)}`;
    };
    return [
      objectiveText(objective, plan, true),
      value === undefined ? "–" : metricValue(value, objective),
      looser ? cell(looser) : "no saving",
      stricter ? cell(stricter) : stricter === null ? "no design" : "–",
    ];
  });
  return { header: ["OBJECTIVE", "REACHED", "LOOSER", "STRICTER"], rows, gap: 2 };
}

/** Says which design each price in the table of objectives is for. Those that slow the writes come first. */
function alternativesOf(best: Assessment, plan: DesignPlan): string[] {
  const all = plan.goal.objectives.flatMap((objective, index) => {
    const { looser, stricter } = plan.tradeOffs[index] ?? {};
    return [stricter, looser].flatMap((one) => {
      if (!one) return [];
      const { assessment, value } = one;
      const changed = changedObjectiveText(objective, value, plan);
      const isSameLayout = designName(assessment.design, plan) === designName(best.design, plan);
      const stores = isSameLayout ? storeTexts(assessment.design, plan, best.design) : [];
      const { addsNodes } = assessment.design;
      const added =
        addsNodes === best.design.addsNodes
          ? []
          : [addsNodes ? "a runbook adds nodes" : "all nodes stand by"];
      const [latency, before] = [assessment, best].map((design) => addedLatencyText(writeLatencyOf(design)));
      const writes = latency === before ? [] : [`writes ${latency} instead of ${before}`];
      const details = [
        ...(isSameLayout ? [] : [designName(assessment.design, plan)]),
        ...stores,
        ...added,
        ...writes,
      ];
      return {
        text: `${changed}: ${differenceText(assessment, best, plan)} (${details.join("; ") || "other node counts"}).`,
        isSlower: writes.length > 0 && one === stricter,
      };
    });
  });
  return all.sort((a, b) => Number(b.isSlower) - Number(a.isSlower)).map(({ text }) => text);
}

function methodText({ designs, best }: DesignPlan): string {
  const count = (isCounted: (one: Assessment) => boolean): number => designs.filter(isCounted).length;
  const parts = [
    [count(({ result, trials }) => result === "fails" && trials.length === 0), "failed by arithmetic"],
    [count(({ result, trials }) => result === "fails" && trials.length > 0), "failed in simulation"],
    [count((one) => one.result !== "fails" && one !== best), "would cost no less"],
  ] as const;
  const others = `${listText(parts.flatMap(([number, text]) => (number > 0 ? `${number} ${text}` : [])))} (designs.csv).`;
  if (best === undefined) return `Of the designs, ${others}`;
  const runs = best.trials.reduce((sum, trial) => sum + trial.runs, 0);
  return `It passed ${countText(runs, "run")}, also on a new seed.${designs.length > 1 ? ` Of the others, ${others}` : ""}`;
}

function assumptionsOf(plan: DesignPlan): string[] {
  const { basis, goal, omitted, best } = plan;
  const { spec } = basis.opened.parsed.scenario;
  const { times, stores, pools } = basis;
  const now = Object.keys(currentCounts(basis.opened.parsed.scenario));
  const copied = pools.filter(
    ({ name }) =>
      !now.includes(name) && (best?.nodes?.standing[name] ?? 0) + (best?.nodes?.added[name] ?? 0) > 0,
  );
  const unplaced = stores.filter(({ isPlaced }) => !isPlaced).map(({ of }) => nameText(of));
  const copies = (spec.data ?? []).filter((item) => item.copies !== undefined).map(({ of }) => nameText(of));
  const left = omitted.flatMap((one) => (omissionText(one) === undefined ? [] : one));
  const source = {
    survive: " (--survive)",
    objectives: ", as the objectives name them",
    standard: ", the standard ones",
  }[goal.source];
  return [
    ...[...groupedBy(left, omissionText)].map(
      ([why, same]) =>
        `not tried: ${listText(same.map(({ layout }) => layoutName(layout, plan)))}, because ${why}`,
    ),
    copied.length > 0 &&
      `${listText(copied.map(({ name }) => name))} can have the nodes and prices of another centre's pool`,
    "prices cover nodes and control planes, and no links, storage, floor space or people",
    times.runbook !== undefined && `people need the times of runbook "${times.runbook}" (plan.layouts.times)`,
    times.decide !== undefined &&
      times.addNodes === undefined &&
      recoversHome(basis, goal) &&
      "no nodes can be had during an outage (plan.layouts.times.addNodes)",
    times.promoteAfter === undefined &&
      stores.length > 0 &&
      "only people promote a standby cluster (plan.layouts.promoteAfter)",
    `the failures are ${listText(
      goal.tested.map((one) => selectorsText([one], basis.model.terms)),
      Infinity,
    )}${source}`,
    basis.remote.length > 0 && `production runs in ${basis.homeSite} (plan.layouts.home)`,
    unplaced.length > 0 && `the members of ${listText(unplaced)} go where their manifests let them`,
    unmodelledStores(plan).length > 0 &&
      `no design copies or restores the data of ${listText(unmodelledStores(plan))} (applications.rules)`,
    copies.length > 0 && `the copies of ${listText(copies)} in spec.data stay where they are`,
    spec.plan?.pools !== undefined && "only the pools of plan.pools change their size",
    [spec, ...(spec.clusters ?? [])].some(({ autoscaling }) => autoscaling?.nodes !== undefined) &&
      "the node autoscaler adds no nodes, except in today's design",
    "designs other than the answer had one run of each failure of a node or link",
  ].filter((text) => text !== false);
}
