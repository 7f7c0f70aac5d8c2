/** Puts the diagnoses of bad states into words, for the summary and for diagnoses.csv. */

import { needsAttention } from "../assessment/judgement/run-conditions.ts";
import { type BadState, impliesFailure, isAboutRollout } from "../base/metrics/bad-states.ts";
import { CAUSES, type ConditionRow } from "../base/metrics/conditions.ts";
import type { ObjectLines } from "../base/metrics/settings.ts";
import { durationText } from "../base/units/duration-text.ts";
import type { Micros } from "../base/units/time.ts";
import { capitalised, countText, subjectText } from "../base/words.ts";
import { diagnoseStates, rootCauseOf } from "../outages/diagnosis/states.ts";
import type { DiagnosedRun, Root, StateDiagnosis } from "../outages/diagnosis/types.ts";
import { adviceFor } from "../remedies/list/list.ts";
import { locationText } from "./causes.ts";
import { inCluster } from "./condition-sentences.ts";
import { causeText, chainText } from "./phrases/roots.ts";
import { whenText } from "./summary/objective-text.ts";

/** A bad state with its cause. The texts are full sentences, or "". */
export interface ExplainedState {
  /** The owner that is in the state, such as `cronjob/shop/report` or `etcd`. */
  readonly of: string;
  readonly state: BadState["condition"];
  readonly cluster?: string;
  readonly fromUs: Micros;
  /** It is null if the state lasted until the end of the run. */
  readonly untilUs: Micros | null;
  /** The last of `roots`, or else a cause of causes.csv. It is `unknown` if the model cannot tell. */
  readonly cause: ReturnType<typeof rootCauseOf>;
  readonly roots: readonly Root["kind"][];
  /** The object that has the setting to change, or "". */
  readonly object: string;
  readonly setting: string;
  /** Where that setting is, or would be added, as `FILE:LINE`, or "". */
  readonly location: string;
  /** The injected failures to blame, as far as the diagnosis can tell them apart. */
  readonly failures: readonly string[];
  /** Whether the same run without failures has the state too. It is null if that was not simulated. */
  readonly alsoWithoutFailures: boolean | null;
  /** Set if the pods stay Pending, but do so only for a while in the run without failures. */
  readonly endsWithoutFailures?: true;
  /** Whether it makes the verdict at least WARN. */
  readonly warns: boolean;
  readonly reason: string;
  readonly remedy: string;
}

/** Each text continues the name of the subject. */
const STATE_TEXTS: Readonly<Record<BadState["condition"], string>> = {
  restarts: "has failing containers",
  evicted: "loses pods to evictions",
  preempted: "had pods preempted",
  unready: "has pods that are not Ready",
  unscheduled: "has Pending pods",
  scheduledLate: "had Pending pods",
  image: "has pods that cannot start",
  address: "has pods that cannot start",
  volume: "has pods that cannot start",
  refused: "lacks pods",
  notAdmitted: "lacks pods",
  overQuota: "lacks pods",
  rollOut: "cannot finish its rollout",
  rollOutFailed: "missed its progress deadline",
  slowResponses: "is slow",
  cannotScale: "does not scale up",
  noLeader: "has no leader",
  noSpace: "ran out of space",
  tooManyRequests: "rejects requests",
  requestFailed: "fails",
};

/** Returns the explanation of each bad state of a run, by its row. `endUs` is the end of the run. */
export function explainStates(
  run: DiagnosedRun,
  endUs: Micros,
  lines: ObjectLines = {},
): Map<ConditionRow, ExplainedState> {
  return new Map(
    diagnoseStates(run, endUs).map((diagnosis) => {
      const { row, object, chain, field, isCaused, failures, withoutFailures } = diagnosis;
      const advice = adviceFor(diagnosis, run.causes);
      const explained: ExplainedState = {
        of: object,
        state: row.condition,
        ...(row.cluster !== undefined && { cluster: row.cluster }),
        fromUs: row.fromUs,
        untilUs: row.untilUs,
        cause: rootCauseOf(diagnosis),
        roots: chain.map(({ kind }) => kind),
        object: field?.object ?? "",
        setting: field?.setting ?? "",
        location: locationText(field, lines, row.cluster),
        failures,
        alsoWithoutFailures: withoutFailures !== undefined || (isCaused ? false : null),
        ...(endWithoutFailuresUs(diagnosis) !== null && { endsWithoutFailures: true }),
        warns: needsAttention(diagnosis, endUs),
        reason: [reasonSentence(diagnosis), failureSentence(diagnosis)].join(" ").trimEnd(),
        remedy: advice === "" ? "" : `${capitalised(advice)}.`,
      };
      return [row, explained];
    }),
  );
}

/** Returns the sentences that name the setting and the remedy, as far as they are known. */
export function adviceSentences({ setting, location, remedy }: ExplainedState): string[] {
  const where = location === "" ? setting : `${setting} (${location})`;
  return [...(where === "" ? [] : [`Setting: ${where}.`]), ...(remedy === "" ? [] : [`Fix: ${remedy}`])];
}

/** Whether the sentence about the condition itself already gives the reason. */
export function isSelfExplanatory({ state, cause }: ExplainedState): boolean {
  return cause === "strictReconfigCheck" || (state === "noLeader" && cause === "leaderless");
}

function reasonSentence({ row, object, cause, chain }: StateDiagnosis): string {
  const { progressUs = 0, resumedUs } = row.facts?.rollout ?? {};
  const state =
    resumedUs === undefined
      ? `${subjectText(object)} ${STATE_TEXTS[row.condition]}`
      : `from ${durationText(progressUs)} to ${durationText(resumedUs)}, ${subjectText(object)} makes no progress with its rollout`;
  const sentence = (clause: string): string => `${inCluster(row.cluster, clause)}.`;
  const [root] = chain;
  // The sentence about the condition names the cause of a problem of pods, but not that of a stuck rollout.
  if (cause !== undefined && isAboutRollout(row)) {
    const what = cause.kind === "unschedulable" ? "its new pods are Pending" : causeText(cause);
    const why = root === undefined || root.kind === "brokenRevision" ? "" : `: ${chainText(chain)}`;
    return sentence(`${state} because ${what}${why}`);
  }
  if (root === undefined)
    return sentence(cause ? causeText(cause) : `${state}, for a reason that the model cannot name`);
  const isOwnLeader = root.kind === "leaderless" && root.of === object;
  return sentence(`${state} because ${isOwnLeader ? CAUSES[root.cause] : chainText(chain)}`);
}

function endWithoutFailuresUs({ row, withoutFailures }: StateDiagnosis): Micros | null {
  return row.condition === "unscheduled" ? (withoutFailures?.untilUs ?? null) : null;
}

function failureSentence(diagnosis: StateDiagnosis): string {
  const { row, isCaused, failures, withoutFailures } = diagnosis;
  const endUs = endWithoutFailuresUs(diagnosis);
  if (endUs !== null) return `It happens without any failure too, but then ends at ${durationText(endUs)}.`;
  if (withoutFailures === undefined) {
    if (!isCaused || impliesFailure(row)) return "";
    if (failures.length !== 1) return "It happens only with the failures.";
    return `It happens only${whenText({ failure: failures[0] })}.`;
  }
  const isMilder = row.unit === "pods" && !isAboutRollout(row) && withoutFailures.amount < row.amount;
  return `It happens without any failure too${isMilder ? `, to ${countText(withoutFailures.amount, "pod")}` : ""}.`;
}

const OBSTACLE_TEXTS: Readonly<Partial<Record<ConditionRow["condition"], string>>> = {
  ...STATE_TEXTS,
  unanswered: "still fails requests at the end",
  stepRefused: "has a step that was refused",
  jobFailed: "has failed",
  drain: "cannot be drained",
};

/** Continues the name of the subject. */
export function stateText(condition: ConditionRow["condition"]): string {
  return OBSTACLE_TEXTS[condition] ?? `has the condition ${condition}`;
}
