/** What limits the answer of `seatrial plan --layouts`: the sentences for its reasons, and its notes. */

import type { Reason, ReasonKind } from "../../assessment/judgement/reasons.ts";
import { placeholderSentences } from "../../base/assumption.ts";
import { fractionText } from "../../base/metrics/remaining-capacity.ts";
import { boundedBy } from "../../base/objective-subjects.ts";
import { sortTexts } from "../../base/units/lists.ts";
import { listText, nameText } from "../../base/words.ts";
import { isAmong } from "../../capacity/designs/goal.ts";
import type { ChosenDesign, DesignPlan } from "../../capacity/designs/plan-designs.ts";
import type { RatedDesign } from "../../capacity/designs/search.ts";
import type { Conflicting } from "../../capacity/designs/trade-offs.ts";
import { isIntact } from "../../capacity/designs/trial.ts";
import { recoverySteps } from "../../cluster/applications/rules/recovery-steps.ts";
import { DATA_METRICS } from "../../experiments/runner/objectives.ts";
import { recoversHome } from "../../scenario/designs/arrangement.ts";
import { fixedStores } from "../../scenario/designs/placed-steps.ts";
import { isOnLatency } from "../../scenario/objectives.ts";
import { calleeSentence } from "../uncovered-text.ts";
import { unmodelledStores } from "./assumptions.ts";
import { storeTexts } from "./changes.ts";
import { stricterOf } from "./improvement.ts";
import { uncoveredTexts } from "./uncovered.ts";
import {
  changedObjectiveText,
  designName,
  designPhrase,
  moneyText,
  monthly,
  monthlyPriceText,
  objectiveText,
} from "./words.ts";

/** {@link uncoveredTexts} states the reasons of these kinds in more detail. */
const UNCOVERED_KINDS: readonly ReasonKind[] = ["lastingOutage", "dataLoss", "uncoveredOutage"];

/** See `PlanWording.sentenceOf`. */
export function designReasonSentence({ kind }: Reason, plan: DesignPlan | ChosenDesign): string | undefined {
  if (kind === "infeasible" || kind === "refuted") return "";
  if (kind === "unappliedObjectives") {
    const objectives = plan.untested.map((objective) => objectiveText(objective, plan));
    return `Not tested, because --survive names other failures: ${objectives.join("; ")}.`;
  }
  return plan.best && UNCOVERED_KINDS.includes(kind) ? uncoveredTexts(plan.best, plan)[0] : undefined;
}

/** Returns sentences. None of them changes the label. */
export function notesOf(plan: DesignPlan): string[] {
  const { basis, goal, best } = plan;
  const needsPeople = goal.places.some(({ needsRecovery }) => needsRecovery);
  return [
    ...placeholderSentences(basis.assumptions),
    ...plan.conflict.flatMap((conflicting) => relaxedText(conflicting, plan)),
    ...(best ? [] : unsearchedTexts(plan)),
    ...(!best && needsPeople ? unrecoverableTexts(plan) : []),
    ...placedTexts(plan),
    basis.model.providerOutage !== undefined && "The provider fails in every design as providerOutage says.",
    ...capacityTexts(plan),
    ...(needsPeople ? missingTimeTexts(plan) : []),
    ...(best ? chosenDesignTexts(best, plan) : noDesignTexts(plan)),
    basis.controlPlanePrice === undefined &&
      "The prices leave out the control plane, in which the designs differ. Set controlPlane.price.",
  ].filter((text) => text !== false);
}

/** A runbook has only the steps whose times the scenario gives. */
function missingTimeTexts({ basis }: DesignPlan): string[] {
  const { times, stores, hasEtcd } = basis;
  if (times.decide === undefined)
    return [
      "Only automatic recovery counts, because the scenario has no times for people. Add plan.layouts.times to try runbooks too.",
    ];
  const canPromote = stores.some(({ isStandalone }) => !isStandalone) || fixedStores(basis).length > 0;
  const missing = [
    ...(hasEtcd && times.restoreEtcd === undefined ? ["restoreEtcd"] : []),
    ...(canPromote && times.promote === undefined ? ["promote"] : []),
  ];
  if (missing.length === 0) return [];
  return [`The runbooks lack steps, because plan.layouts.times has no ${listText(missing)}.`];
}

function chosenDesignTexts(best: RatedDesign, plan: DesignPlan): string[] {
  const isUncoveredAReason = plan.reasons.some(({ kind }) => UNCOVERED_KINDS.includes(kind));
  const callees = calleeSentence(best.trials.flatMap(({ outcome }) => outcome ?? []));
  return [
    ...(isUncoveredAReason ? [] : uncoveredTexts(best, plan)),
    ...(callees === "" ? [] : [callees]),
    ...unevenTexts(best),
  ];
}

/** Names what in the input may have kept every design from passing. */
function noDesignTexts(plan: DesignPlan): string[] {
  const unmodelled = unmodelledStores(plan);
  const { objectives = [] } = plan.basis.opened.parsed.scenario.spec;
  return [
    unmodelled.length > 0 &&
      `No design copies or restores ${listText(unmodelled)}, which no rule in applications describes.`,
    plan.goal.source !== "survive" &&
      objectives.some(({ under }) => under === undefined) &&
      "An objective without under applies to every failure that is tried, such as the isolation of a centre.",
  ].filter((text) => text !== false);
}

/** Names the stores that no runbook can recover in another site, whatever the design. */
function unrecoverableTexts({ basis: { stores, remote } }: DesignPlan): string[] {
  return stores.flatMap(({ of, application, votes, backupIn }) => {
    const recovers = (hasBackup: boolean): boolean =>
      ([votes ? "quorum" : "primary", "cluster", "data"] as const).some((lacks) =>
        recoverySteps(application, { lacks, hasBackup }),
      );
    if (application.isCache || recovers(backupIn.some((centre) => remote.includes(centre)))) return [];
    // The members of a store without a leader each hold a part of the data, so one restored member does not replace it.
    return application.serves !== "quorum" && recovers(true)
      ? `The only documented recovery of ${nameText(of)} is a restore, which needs data[].backup in another site.`
      : `Seatrial knows no documented recovery of ${nameText(of)} in another site.`;
  });
}

/** Says that the stores outside the cluster stay, and names the first that a tested loss takes as a whole. */
function placedTexts(plan: DesignPlan): string[] {
  const { topology } = plan.basis.model;
  const stores = fixedStores(plan.basis);
  const names = stores.map(({ name }) => nameText(name));
  if (names.length === 0) return [];
  const [lost = ""] = stores.flatMap(({ name, centres, standby }) => {
    const copies = [...centres, ...(standby?.centres ?? [])].map((id) => topology.centres[id]?.name ?? "");
    const loss = plan.goal.places.find((place) => copies.every((centre) => place.centres.includes(centre)));
    return loss ? ` There is no replica or standby of ${nameText(name)} outside ${loss.location}.` : [];
  });
  return [`Every design keeps ${listText(names)} where ${names.length === 1 ? "it is" : "they are"}.${lost}`];
}

function relaxedText({ objective: index, relaxed }: Conflicting, plan: DesignPlan): string | [] {
  const objective = plan.goal.objectives[index];
  if (objective === undefined || relaxed === undefined) return [];
  const { assessment, value } = relaxed;
  const price = monthlyPriceText(assessment, plan);
  // The designs on either side of a conflict with latency often differ only in their replication.
  const stores = plan.goal.objectives.some(isOnLatency) ? storeTexts(assessment.design, plan) : [];
  const detail = stores.length === 0 ? "" : ` (${listText(stores, 2)})`;
  return `${changedObjectiveText(objective, value, plan)}: ${designPhrase(assessment.design, plan)}${detail}, for ${price}.`;
}

/** If no design loses less data with the home site, one with the primary elsewhere still may. */
export function unsearchedTexts(plan: DesignPlan): string[] {
  const { basis, goal, conflict } = plan;
  const { home, homeSite, remote, stores, model } = basis;
  const unmet = goal.objectives.filter(
    ({ metric, under }, index) =>
      (stricterOf(index, plan) === null || conflict.some(({ objective }) => objective === index)) &&
      DATA_METRICS.includes(metric) &&
      goal.places.some((loss) => loss.site === homeSite && isAmong(under, loss)),
  );
  const isAtHome = (centre: number): boolean => home.includes(model.topology.centres[centre]?.name ?? "");
  const kept = stores.filter(
    ({ of, application: { serves, primaryIn } }) =>
      serves !== "quorum" && primaryIn.every(isAtHome) && unmet.some((objective) => boundedBy(objective)(of)),
  );
  if (kept.length === 0 || remote.length === 0) return [];
  const names = listText(kept.map(({ of }) => nameText(of)));
  return [
    `Not searched: a primary of ${names} outside ${homeSite}, which may lower the RPO. To try it, set primaryIn: [${remote[0]}] in applications.rules and plan again.`,
  ];
}

/** Says how much of the load the answer holds once the home site is lost, and what another amount would cost. */
function capacityTexts(plan: DesignPlan): string[] {
  const { basis, goal, best } = plan;
  if (best === undefined || !recoversHome(basis, goal)) return [];
  const clause = goal.capacity === 1 ? fullCapacityText(best, plan) : partialCapacityText(best, plan);
  return clause === undefined ? [] : [`When ${basis.homeSite} is lost, ${clause}`];
}

/** If the goal is all of the load, this is worth saying only if less of it is cheaper. */
function fullCapacityText(best: RatedDesign, plan: DesignPlan): string | undefined {
  const { otherCapacity } = plan;
  const cheaper = otherCapacity?.best;
  if (!otherCapacity || !cheaper || cheaper.price >= best.price) return undefined;
  const fraction = otherFractionOf(plan);
  const pods =
    fraction === otherCapacity.fraction
      ? `today's ${fractionText(fraction)} of them`
      : `the ${fractionText(carriedBy(cheaper))} of them that carry the load`;
  return `all pods still have a node. For ${pods}, ${otherPriceText(cheaper, best, plan)}.`;
}

function partialCapacityText(best: RatedDesign, plan: DesignPlan): string | undefined {
  const { basis, goal, otherCapacity } = plan;
  const carried = carriedBy(best);
  if (carried === 1)
    return best.nodes?.capacity === undefined
      ? undefined
      : `all pods have a node, because ${fractionText(goal.capacity)} of them cannot carry the load.`;

  const required = `${basis.choices.capacity === undefined ? "today" : "required"}: ${fractionText(goal.capacity)}`;
  const isLoadSimulated =
    (basis.model.load?.costs.size ?? 0) > 0 &&
    !best.trials.some(({ outcome }) => outcome?.carriedLoad?.isAssumed);
  // If the load is unknown, one of the plan's reasons says how busy the pods may be.
  const held = isLoadSimulated
    ? `capacity (${required}), which carried the simulated load`
    : `load (${required})`;
  const forAll = otherCapacity?.best
    ? `For all of it, ${otherPriceText(otherCapacity.best, best, plan)}.`
    : "No design holds all of it.";
  return `the remaining nodes hold ${fractionText(carried)} of the ${held}. ${forAll}`;
}

/** The fraction of the pods for which the alternative answer has nodes. */
function otherFractionOf({ otherCapacity }: DesignPlan): number {
  return otherCapacity?.best?.nodes?.capacity ?? otherCapacity?.fraction ?? 1;
}

/** Names the price of the alternative answer, and the setting that asks for it. */
function otherPriceText(alternative: RatedDesign, best: RatedDesign, plan: DesignPlan): string {
  const isSameDesign = designName(alternative.design, plan) === designName(best.design, plan);
  const design = isSameDesign ? "this design" : designPhrase(alternative.design, plan);
  // The small addend keeps a product such as 100 × 0.29 from being rounded down to 28.
  const percent = Math.floor(100 * otherFractionOf(plan) + 1e-6);
  return `${design} costs ${moneyText(monthly(alternative), plan)} (plan.layouts.capacity: ${percent}%)`;
}

/** The smallest fraction of the load that the design carries after a loss of the home site. */
function carriedBy({ trials }: RatedDesign): number {
  return Math.min(1, ...trials.filter(({ losesHome }) => losesHome).map(({ carried }) => carried));
}

/** An even spread leaves it to the scheduler which centre gets a further replica, and the result can depend on that. */
function unevenTexts({ design, trials }: RatedDesign): string[] {
  const { replicaCentres = {} } = trials.find(isIntact) ?? {};
  const uneven = design.stores.filter(({ centres, replicas }) => centres && replicas % centres.length !== 0);
  return uneven.slice(0, 1).map(({ store: { of }, centres = [] }) => {
    const inPrimary = (replicaCentres[of] ?? []).filter((centre) => centres.includes(centre));
    return `The scheduler decides which centre gets most replicas of ${listText(uneven.map(({ store }) => nameText(store.of)))}. The first run had ${nameText(of)} in ${sortTexts(inPrimary).join(", ")}.`;
  });
}
