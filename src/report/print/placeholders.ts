/**
 * Finds the placeholders on which a verdict rests.
 *
 * A generated study has dozens of them, and few matter to any one result. This module therefore starts from the objectives that
 * decide the verdict, and from the failure under which each has its worst value. A placeholder counts if it is the bound of such
 * an objective, or if that failure's recovery has used it.
 *
 * For example, a store loses all its data to ransomware, because its backup is destroyed. The verdict rests on the placeholder
 * that the backup is not protected. It rests neither on the time of a restore, nor on the objective, which any value would miss.
 */

import { selectorsText } from "../../base/failures/failure-selectors.ts";
import { textAt } from "../../base/units/plain-data.ts";
import { DATA_METRICS } from "../../experiments/runner/objectives.ts";
import type { YamlPath } from "../../kube/read/yaml-document.ts";
import type { OutageStage } from "../../outages/diagnosis/stages.ts";
import type { FailureOutcome, StoreOutcome } from "../../outages/types.ts";
import { inventedPaths } from "../../scenario/assumptions.ts";
import { compileObjectives, type Objective } from "../../scenario/objectives.ts";
import { fullReference } from "../../scenario/scalars.ts";
import type { ScenarioSpec } from "../../scenario/schema/scenario.ts";
import type { FailureResults } from "../data/run-failures.ts";
import type { ObjectiveResult, Summary } from "../summary/types.ts";
import type { PlaceholderNames } from "./placeholder-text.ts";

/** One value of a scenario that is still a placeholder. Several values can share a text. */
export interface PlaceholderValue {
  readonly text: string;
  /** The keys of its path, such as `data.backup.every`. */
  readonly field: string;
  /** The name of its runbook, or its store. It is "" if it has neither. */
  readonly owner: string;
  /** Set if it is the bound of this objective. */
  readonly objective?: Objective | undefined;
}

/** The worst value of an objective that decides the verdict. */
interface Decision {
  readonly objective: Objective;
  readonly outcome: FailureOutcome | undefined;
  readonly isAboutData: boolean;
  /** The store of an objective on data. For any other objective, the damaged stores. */
  readonly stores: readonly StoreOutcome[];
  readonly stages: readonly OutageStage[];
}

type Test = (decision: Decision, value: PlaceholderValue) => boolean;

/** For each kind of field, whether the decision has used it. A verdict names the placeholders in this order. */
const USES: readonly (readonly [field: RegExp, isUsed: Test])[] = [
  [/^data\.backup\.protected$|^failures\.destroysBackups$/, lacksCopyBecause("backupDestroyed")],
  [/^data\.backup\.retention$|^failures\.unnoticedFor$/, lacksCopyBecause("backupExpired")],
  [/^failures\.(?:latency|loss)$|^workload\.traffic\.timeout$/, ({ outcome }) => outcome?.kind === "slow"],
  [/^objectives\./, isBound],
  [
    /^data\.backup\.every$|^failures\.unnoticedFor$/,
    (decision, value) => decision.isAboutData && isRestored(decision, value),
  ],
  [
    /^data\..*\.(?:restore|replay)$/,
    (decision, value) => !decision.isAboutData && isRestored(decision, value),
  ],
  [
    /\.(?:replication|acrossClusters)\.mode$/,
    (decision, value) => replicatedStores(decision, value).length > 0,
  ],
  [
    /\.lag$/,
    (decision, value) => replicatedStores(decision, value).some(({ rpo }) => rpo !== null && rpo.value > 0),
  ],
  [/^actors\./, hasWaitedForRunbook],
  [/\.nodePools\.(?:count|allocatable)/, ({ outcome, isAboutData }) => !isAboutData && lacksNodes(outcome)],
  [/^workload\.load\./, ({ outcome }) => outcome?.survivors?.load?.kind === "overloaded"],
  [/^network\.entryPoints\./, ({ stages }) => stages.includes("name")],
  [/^topology\.routing\./, ({ outcome, isAboutData }) => !isAboutData && outcome?.kind === "linkDown"],
];

export function placeholdersOf(
  summary: Summary,
  byFailure: readonly FailureResults[],
  values: readonly PlaceholderValue[],
): PlaceholderNames {
  const all = new Set(
    summary.assumptions.flatMap(({ text, fact = text, isPlaceholder }) => (isPlaceholder ? fact : [])),
  );
  const decisions = decidingObjectives(summary).map((result) => decisionOf(result, summary, byFailure));
  const used = USES.flatMap(([field, isUsed]) =>
    values.filter((value) => field.test(value.field) && decisions.some((found) => isUsed(found, value))),
  );
  return {
    all: [...all],
    deciding: [...new Set(used.map(({ text }) => text))].filter((text) => all.has(text)),
  };
}

/** Lists the values that the entries of `spec.assumptions` mark, as far as they are unchanged. */
export function placeholderValuesOf(spec: ScenarioSpec): PlaceholderValue[] {
  return (spec.assumptions ?? []).flatMap((entry) =>
    inventedPaths(spec, entry).map((path) => ({ text: entry.text, ...placeOf(spec, path) })),
  );
}

function placeOf(spec: ScenarioSpec, path: YamlPath): Omit<PlaceholderValue, "text"> {
  const itemPath = path.slice(0, path.findIndex(Number.isInteger) + 1);
  const store = textAt(spec, ...itemPath, "of");
  const bounded = path[0] === "objectives" ? spec.objectives?.[Number(path[1])] : undefined;
  return {
    field: path.filter((step) => typeof step === "string").join("."),
    owner: path[0] === "actors" ? textAt(spec, ...itemPath, "name") : store && fullReference(store),
    objective: bounded && compileObjectives([bounded])[0],
  };
}

/** A PASS rests on all objectives, and any other verdict on those that have its status. */
function decidingObjectives({ objectives, verdict }: Summary): readonly ObjectiveResult[] {
  const alike = objectives.filter(({ status }) => status === verdict.status);
  return alike.length > 0 ? alike : objectives;
}

function decisionOf(
  { objective, worst }: ObjectiveResult,
  { recovery }: Summary,
  byFailure: readonly FailureResults[],
): Decision {
  const outcome = recovery?.failures.find(
    ({ failure }) => failure === (worst.causedBy ?? worst.failure ?? failure),
  );
  const isAboutData = DATA_METRICS.includes(objective.metric);
  const results = byFailure.find(({ failure }) => failure === undefined || failure === outcome?.failure);
  return {
    objective,
    outcome,
    isAboutData,
    stores: (outcome?.stores ?? []).filter(({ store, damage }) =>
      isAboutData ? store === worst.of : damage,
    ),
    stages: isAboutData ? [] : (results?.summary.worstRun?.stages ?? []).map(({ stage }) => stage),
  };
}

function storesOf({ stores }: Decision, { owner }: PlaceholderValue): StoreOutcome[] {
  return stores.filter(({ store }) => owner === "" || owner === store);
}

function lacksCopyBecause(cause: "backupDestroyed" | "backupExpired"): Test {
  return (decision, value) => storesOf(decision, value).some(({ damage }) => damage?.cause === cause);
}

function isRestored(decision: Decision, value: PlaceholderValue): boolean {
  return storesOf(decision, value).some(({ damage }) => damage?.copy !== undefined);
}

function replicatedStores(decision: Decision, value: PlaceholderValue): StoreOutcome[] {
  return storesOf(decision, value).filter(({ damage }) => damage === undefined);
}

/** An outage without an end, and a loss without a copy, miss every bound. */
function isBound(decision: Decision, value: PlaceholderValue): boolean {
  const { objective, outcome, isAboutData, stores } = decision;
  const isEndless = isAboutData
    ? stores.some(({ rpo }) => rpo?.censored)
    : outcome?.rto?.course === "untilRepair";
  return !isEndless && value.objective !== undefined && keyOf(value.objective) === keyOf(objective);
}

/** The selectors of an objective that was evaluated have more fields than those in the file. */
function keyOf({ metric, of, atLeast, atMost, under = [] }: Objective): string {
  return JSON.stringify([metric, of, atLeast, atMost, selectorsText(under)]);
}

function hasWaitedForRunbook({ outcome, isAboutData }: Decision, { owner }: PlaceholderValue): boolean {
  if (isAboutData || outcome?.rto?.course !== "recovers") return false;
  return (outcome.timeline?.stages ?? []).some(({ runbook }) => runbook === owner);
}

function lacksNodes(outcome: FailureOutcome | undefined): boolean {
  const { fit, load } = outcome?.survivors ?? {};
  return fit?.lacking !== undefined || load?.kind === "tooFewCores";
}
