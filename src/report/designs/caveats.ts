/** What limits the answer of `seatrial plan --layouts`: its reasons, its notes and its assumptions. */

import { isOutage } from "../../assessment/judgement/harms.js";
import type { Reason, ReasonKind } from "../../assessment/judgement/reasons.js";
import { placeholderSentences } from "../../base/assumption.js";
import { type ClassifiedFailure, selectorsText } from "../../base/failures/failure-selectors.js";
import { amountText } from "../../base/metrics/metric-text.js";
import { fractionText } from "../../base/metrics/remaining-capacity.js";
import { namePattern } from "../../base/name-pattern.js";
import { groupedBy, sortTexts } from "../../base/units/lists.js";
import { listText, nameText } from "../../base/words.js";
import { isAmong, recoversHome } from "../../capacity/designs/goal.js";
import { recoverySeconds } from "../../capacity/designs/misses.js";
import { fixedStores } from "../../capacity/designs/placed-steps.js";
import type { ChosenDesign, DesignPlan } from "../../capacity/designs/plan-designs.js";
import type { RatedDesign } from "../../capacity/designs/search.js";
import type { Conflicting } from "../../capacity/designs/trade-offs.js";
import { isIntact } from "../../capacity/designs/trial.js";
import { currentCounts } from "../../capacity/pools.js";
import { recoverySteps } from "../../cluster/applications/rules/recovery-steps.js";
import { externalPricePerHour } from "../../cluster/model/prices.js";
import { DATA_METRICS } from "../../experiments/runner/objectives.js";
import { subjectOf } from "../../kube/rules/workload-kinds.js";
import { hasLostData } from "../../outages/data-losses.js";
import { FENCE_TIME } from "../../scenario/applications/runbook-steps.js";
import { isOnLatency } from "../../scenario/objectives.js";
import { fullReference } from "../../scenario/scalars.js";
import { outagesText } from "../phrases/harms.js";
import { storeTexts } from "./changes.js";
import { stricterOf } from "./improvement.js";
import {
  changedObjectiveText,
  designName,
  designPhrase,
  layoutName,
  moneyText,
  monthly,
  monthlyPriceText,
  objectiveText,
  omissionText,
} from "./words.js";

/** {@link uncoveredTexts} states these doubts in more detail. */
const UNCOVERED_KINDS: readonly ReasonKind[] = ["lastingOutage", "noQuorum", "dataLoss", "uncoveredOutage"];

/** See `PlanWording.sentenceOf`. */
export function designReasonSentence({ kind }: Reason, plan: DesignPlan | ChosenDesign): string | undefined {
  if (kind === "infeasible" || kind === "refuted") return "";
  if (kind === "unappliedObjectives") {
    const objectives = plan.untested.map((one) => objectiveText(one, plan));
    return `Not tested, because --survive names other failures: ${objectives.join("; ")}.`;
  }
  return plan.best && UNCOVERED_KINDS.includes(kind) ? uncoveredTexts(plan.best, plan)[0] : undefined;
}

/** None of them changes the label. */
export function notesOf(plan: DesignPlan): string[] {
  const { basis, goal, best, doubts } = plan;
  const { times } = basis;
  const missing = (["restoreEtcd", "promote"] as const).filter(
    (step) =>
      times[step] === undefined &&
      (step === "promote"
        ? basis.stores.some(({ isStandalone }) => !isStandalone) || fixedStores(basis).length > 0
        : basis.hasEtcd),
  );
  const isUncoveredStated = doubts.some(({ kind }) => UNCOVERED_KINDS.includes(kind));
  const needsPeople = goal.places.some(({ needsRecovery }) => needsRecovery);
  return [
    ...placeholderSentences(basis.assumptions),
    ...plan.conflict.flatMap((one) => relaxedText(one, plan)),
    ...(best ? [] : unsearchedTexts(plan)),
    ...(!best && needsPeople ? unrecoverableTexts(plan) : []),
    ...placedTexts(plan),
    basis.model.providerOutage !== undefined && "The provider fails in every design as providerOutage says.",
    ...capacityTexts(plan),
    needsPeople &&
      times.decide === undefined &&
      "Only automatic recovery counts, because the scenario has no times for people. Add plan.layouts.times to try runbooks too.",
    needsPeople &&
      times.decide !== undefined &&
      missing.length > 0 &&
      `The runbooks lack steps, because plan.layouts.times has no ${listText(missing)}.`,
    ...(best ? [...(isUncoveredStated ? [] : uncoveredTexts(best, plan)), ...unevenTexts(best)] : []),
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

/** Names the stores that no runbook can recover in another site, whatever the design. */
function unrecoverableTexts({ basis: { stores, remote } }: DesignPlan): string[] {
  return stores.flatMap(({ of, application, votes, backupIn }) => {
    const recovers = (hasBackup: boolean): boolean =>
      ([votes ? "quorum" : "primary", "cluster", "data"] as const).some((lacks) =>
        recoverySteps(application, { lacks, hasBackup }),
      );
    if (application.isCache || recovers(backupIn.some((centre) => remote.includes(centre)))) return [];
    // A store without a leader has no log of writes, so the scenario can give it no backup.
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
    const loss = plan.goal.places.find((one) => copies.every((centre) => one.centres.includes(centre)));
    return loss ? ` There is no replica or standby of ${nameText(name)} outside ${loss.location}.` : [];
  });
  return [`Every design keeps ${listText(names)} where ${names.length === 1 ? "it is" : "they are"}.${lost}`];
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
  const otherFraction = other?.best?.nodes?.capacity ?? other?.fraction ?? 1;
  const priceText = (one: RatedDesign): string => {
    const isSame = designName(one.design, plan) === designName(best.design, plan);
    const setting = `plan.layouts.capacity: ${Math.floor(100 * otherFraction + 1e-6)}%`;
    return `${isSame ? "this design" : designPhrase(one.design, plan)} costs ${moneyText(monthly(one), plan)} (${setting})`;
  };
  const lost = `When ${basis.homeSite} is lost`;
  if (goal.capacity === 1)
    return other?.best && other.best.price < best.price
      ? [
          `${lost}, all pods still have a node. For ${otherFraction === other.fraction ? `today's ${fractionText(otherFraction)} of them` : `the ${fractionText(carriedBy(other.best))} of them that carry the load`}, ${priceText(other.best)}.`,
        ]
      : [];
  const carried = carriedBy(best);
  if (carried === 1)
    return best.nodes?.capacity === undefined
      ? []
      : [
          `${lost}, all pods have a node, because ${fractionText(goal.capacity)} of them cannot carry the load.`,
        ];
  const required = `${basis.choices.capacity === undefined ? "today" : "required"}: ${fractionText(goal.capacity)}`;
  const full = other?.best ? `For all of it, ${priceText(other.best)}.` : "No design holds all of it.";
  const isSimulated =
    (basis.model.load?.costs.size ?? 0) > 0 &&
    !best.trials.some(({ outcome }) => outcome?.carriedLoad?.isAssumed);
  // If the load is unknown, one of the plan's doubts says how busy the pods may be.
  const held = isSimulated
    ? `capacity (${required}), which carried the simulated load`
    : `load (${required})`;
  return [`${lost}, the remaining nodes hold ${fractionText(carried)} of the ${held}. ${full}`];
}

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

/** The harm that the chosen design suffers without missing an objective. */
function uncoveredTexts({ trials }: RatedDesign, plan: Pick<DesignPlan, "goal">): string[] {
  const harms = trials.map((trial) => {
    const { failure, judged, caches, outcome } = trial;
    const outages = (judged.harms ?? []).filter(isOutage).filter(({ of }) => !caches.includes(of));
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
    ? [
        `Under ${worst.failure}, ${worst.texts.join(", and ")}; no objective covers that, so add one if it matters.`,
      ]
    : [];
}

function isBounded(store: string, failure: ClassifiedFailure, { goal }: Pick<DesignPlan, "goal">): boolean {
  return goal.objectives.some(
    ({ metric, of, under }) =>
      DATA_METRICS.includes(metric) && namePattern(of).test(store) && isAmong(under, failure),
  );
}

export function assumptionsOf(plan: DesignPlan): string[] {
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
  const onNodes = new Set(basis.model.storage?.flatMap(({ of, isShared }) => (isShared ? [] : nameText(of))));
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
    onNodes.size > 0 &&
      `the replicas of ${listText([...onNodes])} follow the nodes of each design, and get no runbook steps (storage)`,
    copied.length > 0 &&
      `${listText(copied.map(({ name }) => name))} can have the nodes and prices of another centre's pool`,
    `prices cover nodes${externalPricePerHour(basis.model) > 0 ? ", external services" : ""} and control planes, and no links, storage, floor space or people`,
    times.runbook !== undefined && `people need the times of runbook "${times.runbook}" (plan.layouts.times)`,
    times.decide !== undefined &&
      times.fence === undefined &&
      `it takes ${FENCE_TIME} to fence etcd or one store (plan.layouts.times.fence)`,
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
