/** Merges the symptoms of all trials into one finding for each root cause, and ranks the findings. */
import { outlastsRepair } from "../base/check/recovery.ts";
import {
  type Finding,
  type Location,
  SEVERITIES,
  TRIAL_KINDS,
  type Trial,
  type TrialOutcome,
} from "../base/check/result.ts";
import { isMapping } from "../base/units/plain-data.ts";
import { listText, nameText } from "../base/words.ts";
import type { Field } from "../kube/read/field.ts";
import { nearestField, pathOfSetting } from "../kube/read/setting-lines.ts";
import { topControllers } from "../kube/rules/snapshot/workloads.ts";
import { subjectOf } from "../kube/rules/workload-kinds.ts";
import { blockedPodsFinder, blockedPodsText } from "../remedies/manifests/blocked-pods.ts";
import { keyOfManifest, type ObjectField } from "../remedies/manifests/edits.ts";
import { addOnBehind } from "./add-ons.ts";
import type { CheckedCluster } from "./cluster.ts";
import { callingProbesText, type Dependents } from "./dependents.ts";
import { importanceText } from "./importance/text.ts";
import type { IntentOf } from "./intent.ts";
import { RULES } from "./rules/list.ts";
import { distinctTitle, titleParts } from "./titles.ts";
import { type Defect, findingId, type Symptom } from "./trials/types.ts";
import type { CheckInput } from "./types.ts";

/** The explanation only counts more callers than this, because `affected` lists them. */
const NAMED_CALLERS_MAX = 3;

/** A finding, before its scenario has a path. */
export interface Merged {
  readonly finding: Finding;
  readonly main: Symptom | Defect;
  /** The field behind the finding's location. A finding about the whole cluster may have none. */
  readonly written?: ObjectField | undefined;
}

export function mergeSymptoms(
  symptoms: readonly (Symptom | Defect)[],
  cluster: CheckedCluster,
  withDependents: Dependents,
  input: CheckInput,
  intentOf: IntentOf,
): Merged[] {
  const locate = locator(cluster, input);
  const blockedBy = blockedPodsFinder(cluster.facts.objects);
  const outside = new Set(
    cluster.model.traffic.flatMap((one) => (one.inCluster ? [] : `service/${one.namespace}/${one.service}`)),
  );
  const merged = [...Map.groupBy(symptoms, findingId)].flatMap(([id, same]): Merged[] => {
    const ranked = same.toSorted(
      (a, b) => severityRank(a) - severityRank(b) || compareHarm(a, b) || compareServices(a, b, outside),
    );
    const certainDefect = ranked.find(({ replay, condition }) => replay === undefined && !condition);
    const main = (ranked[0]?.condition && certainDefect) ?? ranked[0];
    if (main === undefined) return [];
    const { rule, severity, workloads, trial, figures, object, likelihood, field, cause, stages } = main;
    const { isWorker, importance, hasOnePod } = main;
    const fullSeverity = SEVERITIES.slice(0, severityRank(main)).find((level) =>
      ranked.some((one) => one.fullSeverity === level),
    );
    const intent = intentOf(ranked);
    const subject = main.service ?? workloads[0] ?? object ?? "cluster";
    const harmed = ranked.flatMap((one) => one.alsoDown ?? (isHarmed(one) ? (one.service ?? []) : []));
    // The requests that a rollout drops also fail in the callers, but that does not take them down.
    const affected = severity === "info" ? [...new Set(harmed)] : withDependents(harmed);
    const callers = affected.filter((service) => !harmed.includes(service)).map(nameText);
    const needs =
      callers.length === 0
        ? ""
        : ` ${callers.length > NAMED_CALLERS_MAX ? `${callers.length} Services` : listText(callers)} ${callers.length === 1 ? "depends" : "depend"} on it.`;
    const probes = severity === "info" ? "" : callingProbesText(cluster, harmed);
    const blockedPods = severity === "info" ? undefined : blockedBy(harmed);
    const isAnywhere = !cluster.facts.isSnapshot && workloads.length > 0 && !RULES[rule].concernsOnePlace;
    const { written, ...location } = locate(main);
    const addOn = addOnBehind(main, cluster.addOns);
    const isPermanent = outlastsRepair(trial, { ...main, ...(blockedPods && { blockedPods }) });
    const finding = {
      id,
      severity,
      rule,
      subject,
      workloads,
      ...(object !== undefined && { object }),
      ...(addOn !== undefined && { addOn }),
      affected,
      ...(blockedPods && { blockedPods }),
      ...location,
      title: RULES[rule].title({ ...titleParts(subject, main, isAnywhere), isPermanent }),
      ...(main.condition && { condition: main.condition }),
      why: `${main.why}${needs}${probes}${blockedPods ? blockedPodsText(blockedPods, workloads) : ""}${importance ? importanceText(importance) : ""}`,
      ...(isWorker && { isWorker }),
      ...(importance && { importance }),
      ...(fullSeverity && { fullSeverity }),
      ...(intent && { intent }),
      ...(hasOnePod && { hasOnePod }),
      ...("present" in main && { present: main.present }),
      ...(field && { setting: field.setting }),
      ...(cause && { cause }),
      ...(stages && { stages }),
      trial,
      figures,
      otherTrials: otherTrialsOf(main, ranked),
      ...(main.isAvoidable && { isAvoidable: main.isAvoidable }),
      ...(likelihood && { likelihood }),
    };
    return [{ finding, main, written }];
  });
  const weight = ({ finding }: Merged): number => {
    const { figures, affected, likelihood } = finding;
    const users =
      (finding.blockedPods?.workloads.length ?? 0) +
      Number(finding.isWorker === true) +
      affected.length +
      affected.filter((service) => outside.has(service)).length;
    return (
      users *
      (figures.untilRepair ? OPEN_ENDED_SECONDS : figures.downSeconds) *
      (likelihood ? likelihood.placements / likelihood.of : 1)
    );
  };
  const byTitle = Map.groupBy(
    merged.map(({ finding }) => finding),
    ({ title }) => title,
  );
  const titled = merged.map(({ finding, ...rest }) => ({
    finding: { ...finding, title: distinctTitle(finding, byTitle.get(finding.title) ?? []) },
    ...rest,
  }));
  return titled.sort(
    (a, b) =>
      Number(isBrokenNow(b)) - Number(isBrokenNow(a)) ||
      severityRank(a.main) - severityRank(b.main) ||
      Number(a.main.condition !== undefined) - Number(b.main.condition !== undefined) ||
      weight(b) - weight(a) ||
      (a.finding.id < b.finding.id ? -1 : 1),
  );
}

/** A cordon or a failing Job is not worth a place before the critical findings. */
function isBrokenNow({ finding }: Merged): boolean {
  return "present" in finding && finding.severity !== "info";
}

/** For the ranking, an outage that lasts until the repair counts as an hour. */
const OPEN_ENDED_SECONDS = 3600;

/** Returns the worst outcome of each kind of trial. */
export function worstOfEachKind(outcomes: readonly TrialOutcome[]): TrialOutcome[] {
  return TRIAL_KINDS.flatMap((kind) =>
    outcomes
      .filter(({ trial }) => trial.kind === kind)
      .sort(compareHarm)
      .slice(0, 1)
      .map(({ trial, figures, isAvoidable, condition }) => ({
        trial,
        figures,
        ...(isAvoidable && { isAvoidable }),
        ...(condition && { condition }),
      })),
  );
}

/** What an unlucky order of drains or a slow start can do must not hide what happens every time. */
function otherTrialsOf(main: TrialOutcome, all: readonly TrialOutcome[]): TrialOutcome[] {
  const isCertain = ({ isAvoidable, condition }: TrialOutcome): boolean => !isAvoidable && !condition;
  const worst = worstOfEachKind(all);
  const usual = worstOfEachKind(all.filter(isCertain)).filter(({ trial }) =>
    worst.some((one) => !isCertain(one) && one.trial.kind === trial.kind),
  );
  const others = worst.filter(
    ({ trial, condition }) => trial.kind !== main.trial.kind || (condition && !main.condition),
  );
  return [...others, ...usual.filter(({ trial }) => !isCertain(main) || trial.kind !== main.trial.kind)];
}

function isHarmed({ figures, rule }: Symptom | Defect): boolean {
  return !RULES[rule].isStall && figures.lowestSuccessRate < 1;
}

function severityRank({ severity }: Symptom | Defect): number {
  return SEVERITIES.indexOf(severity);
}

/** Outages of about the same length tie, so that chance does not choose between a zone and one of its nodes. */
const SAME_OUTAGE_FACTOR = 1.25;

/** A rollout replaces every pod and a drain only some, so the rollout stands for the requests that both drop. */
const ORDER_WITHOUT_OUTAGE: readonly Trial["kind"][] = [
  "zoneOutage",
  "zonePartition",
  "nodeFailure",
  "rollout",
  "drain",
  "spotInterruption",
];

export function compareHarm(one: TrialOutcome, other: TrialOutcome): number {
  const [{ figures: a, trial: first }, { figures: b, trial: second }] = [one, other];
  const open = Number(b.untilRepair || b.neverEnds) - Number(a.untilRepair || a.neverEnds);
  if (open !== 0) return open;
  // An outage with fewer assumptions comes before a conditional one, however long that is.
  const doubt = doubtOf(one) - doubtOf(other);
  if (doubt !== 0 && a.downSeconds >= 1 && b.downSeconds >= 1) return doubt;
  const order: readonly string[] =
    a.downSeconds < 1 && b.downSeconds < 1 ? ORDER_WITHOUT_OUTAGE : TRIAL_KINDS;
  const kinds = order.indexOf(first.kind) - order.indexOf(second.kind);
  const isClose =
    Math.max(a.downSeconds, b.downSeconds) <= SAME_OUTAGE_FACTOR * Math.min(a.downSeconds, b.downSeconds);
  if (kinds !== 0 && (isClose || a.untilRepair)) return kinds;
  return (
    b.downSeconds - a.downSeconds || b.missingPods - a.missingPods || b.degradedSeconds - a.degradedSeconds
  );
}

function doubtOf({ condition, isAvoidable }: TrialOutcome): number {
  return condition === undefined ? 0 : isAvoidable ? 2 : 1;
}

/** Of Services that suffer alike, the main one has users outside the cluster, or else the shortest name. */
function compareServices(
  { service: a = "" }: Symptom | Defect,
  { service: b = "" }: Symptom | Defect,
  outside: ReadonlySet<string>,
): number {
  return Number(outside.has(b)) - Number(outside.has(a)) || a.length - b.length;
}

/** Returns a function that finds the place in the user's files that a symptom points to. */
function locator(
  { fields, facts }: CheckedCluster,
  { documents, settings }: CheckInput,
): (symptom: Symptom | Defect) => Location & Pick<Finding, "template"> & Pick<Merged, "written"> {
  const manifests = new Map<string, Field>([...fields].map(([object, field]) => [subjectOf(object), field]));
  const controllerAbove = topControllers(facts.objects);
  // A snapshot can lack a controller. Its first pod then stands for it.
  const firstPodOf = (workload: string | undefined): Field | undefined => {
    const pod = facts.objects.find(
      (one) => one.kind === "Pod" && subjectOf(controllerAbove(one) ?? one) === workload,
    );
    return pod && manifests.get(subjectOf(pod));
  };
  return ({ workloads: [workload], object, field: blamed, path: exact }) => {
    const [node] = facts.nodes;
    const name = blamed?.object ?? object ?? workload;
    const manifest = name === undefined ? node && fields.get(node) : manifests.get(name);
    const field = manifest ?? firstPodOf(workload);
    if (field === undefined) {
      const { document } = settings;
      if (document === undefined) return { file: documents[0]?.file ?? "", line: 1 };
      return { file: document.file, line: document.positionOf(["spec", "topology"]).line ?? 1 };
    }
    const path = manifest && (exact ?? (blamed && pathOfSetting(manifest, blamed.setting)));
    const place = nearestField(field, path ?? ["metadata", "name"]);
    const origin = field.origin(path ?? ["metadata", "name"]);
    const { value } = field.manifest();
    const template = origin.document.generated?.template;
    return {
      file: place.file,
      line: place.line(),
      ...(template !== undefined && { template }),
      written: isMapping(value) ? { object: keyOfManifest(value), path: origin.path } : undefined,
    };
  };
}
