/** Puts the results of the search into words and figures. */

import { outlastsRepair } from "../../base/check/recovery.ts";
import { type Figures, type Finding, type Fix, NO_HARM } from "../../base/check/result.ts";
import { percentText } from "../../base/metrics/metric-text.ts";
import { parseSubject } from "../../base/metrics/subject.ts";
import { counted } from "../../base/text-table.ts";
import { secondsText } from "../../base/units/duration-text.ts";
import { listText, nameText } from "../../base/words.ts";
import { addedResources } from "../../remedies/manifests/added-resources.ts";
import type { Manifests } from "../../remedies/manifests/targets.ts";
import { questionText } from "../../remedies/safety.ts";
import type { Change } from "../../remedies/workloads/candidates.ts";
import { questionsOf } from "../../remedies/workloads/candidates.ts";
import { patchText } from "../../repository/fixes/kustomize-patches.ts";
import { worstOfEachKind } from "../findings.ts";
import { ruleOf } from "../rules/list.ts";
import type { CheckAssessment } from "../types.ts";
import { worsening } from "../worsening.ts";
import { editsOf } from "./rounds.ts";
import {
  changesOf,
  type Failure,
  type Mitigation,
  type Rejection,
  type Solution,
  type State,
} from "./search.ts";
import type { SpareNodes } from "./spare-nodes.ts";
import type { Stage } from "./stages.ts";
import { treatmentOf } from "./treatments.ts";

export function describeFix(
  finding: Finding,
  solution: Solution,
  { applicability, start, fixed }: Stage,
): Fix {
  const original = start.manifests();
  const { before, after, alternative, rejected } = solution;
  const changes = changesOf(solution);
  const edits = editsOf(changes);
  const { file, line } = edits.map((edit) => original.written.locate(edit)).find(Boolean) ?? finding;
  const caveats = [...(rejected ? [rejectionText(rejected, finding)] : []), ...caveatsOf(changes)];
  return {
    file,
    line,
    summary: summaryOf(changes, finding),
    applicability,
    ...(applicability === "unsafe" && { questions: openQuestions(changes, before) }),
    ...effectOn(finding, fixed.assessment),
    cost: addedResources(
      changes.map(({ workload }) => workload),
      before,
      after,
    ),
    patch: patchText(original.written.changes(edits, editsOf(before.changes))),
    ...(caveats.length > 0 && { caveats }),
    ...(alternative && { alternative: mitigationText(alternative, finding) }),
  };
}

export function describeSpareNodes(finding: Finding, { perZone, evaluation }: SpareNodes): Fix {
  const { zones } = evaluation.assessment.facts;
  const where = zones.length > 1 ? " in each zone" : "";
  return {
    file: finding.file,
    line: finding.line,
    summary: `${counted(perZone, "more node")}${where}, of the largest size there`,
    applicability: "manual",
    ...effectOn(finding, evaluation.assessment),
    cost: { cpuCores: 0, memoryBytes: 0, nodes: perZone * zones.length, pods: 0 },
    patch: "",
  };
}

/** Says why there is no fix, and what would help. */
export function describeFailure(finding: Finding, failure: Failure, original: Manifests): string {
  const { obstacles, ineffective, harmful, advice } = failure;
  const [rejected] = harmful;
  const [obstacle] = obstacles;
  const tried = [...new Set(ineffective.map((changes) => `"${summaryOf(changes, finding)}"`))];
  const target = original.target(finding.workloads[0] ?? "");
  const isFailure = ["zoneOutage", "zonePartition", "nodeFailure"].includes(finding.trial.kind);
  const endsWithRepair = isFailure && !outlastsRepair(finding.trial, finding);
  const sentences = [
    rejected && rejectionText(rejected, finding),
    obstacle === undefined &&
      rejected === undefined &&
      tried.length > 0 &&
      `${listText(tried, 2)} did not help.`,
    obstacle ??
      (rejected ? "Make that change yourself if it is the lesser harm." : treatmentOf(finding).advice),
    target?.manager !== undefined && `Make the change in the ${target.manager}, which manages these pods.`,
    target === undefined &&
      finding.workloads.length > 0 &&
      "The input has no controller of these pods to change.",
    advice && [mitigationText(advice, finding), ...caveatsOf(advice.changes)].join(" "),
    finding.figures.untilRepair && finding.figures.downSeconds > 0 && endsWithRepair && repairText(finding),
  ];
  return sentences.filter(Boolean).join(" ");
}

/** Names the workload of a change unless it is the finding's own. */
export function summaryOf(changes: readonly Change[], { workloads }: Finding): string {
  const names = new Map<string, string[]>();
  for (const { summary, workload } of withoutSuperseded(changes))
    names.getOrInsert(summary, []).push(workload);
  const parts = [...names].map(([summary, changed]) =>
    changed.every((one) => one === workloads[0])
      ? summary
      : `${summary} for ${listText(changed.map(nameText))}`,
  );
  return parts.join(", ");
}

function withoutSuperseded(changes: readonly Change[]): Change[] {
  return changes.filter(
    ({ topic, workload }, index) =>
      topic === undefined ||
      !changes.slice(index + 1).some((later) => later.topic === topic && later.workload === workload),
  );
}

function caveatsOf(changes: readonly Change[]): string[] {
  return [...new Set(withoutSuperseded(changes).flatMap(({ caveat }) => caveat ?? []))];
}

/** A change without a question of its own is unsafe because it was simulated only on top of unsafe ones. */
function openQuestions(changes: readonly Change[], before: State): string[] {
  const [own, inherited] = [questionsOf(changes), questionsOf(before.changes)];
  if (own.length + inherited.length > 0) return (own.length > 0 ? own : inherited).map(questionText);
  return ["Do you apply the other unsafe fixes too? This change was simulated only together with them."];
}

function rejectionText({ changes, harm, earlier }: Rejection, finding: Finding): string {
  // The title of a finding that was there before would not tell what has become worse.
  const change = earlier && worsening(earlier, harm);
  const effect = change === undefined ? harm.title : `${nameText(harm.subject)} is worse off: ${change}`;
  return `"${summaryOf(changes, finding)}" is not offered, because then ${effect}.`;
}

function mitigationText({ changes, remaining }: Mitigation, finding: Finding): string {
  const effect = remaining === undefined ? "the finding is gone" : resultText(finding, remaining.figures);
  return `With only ${summaryOf(changes, finding)}, ${effect}.`;
}

function repairText({ trial }: Finding): string {
  const failed = trial.kind === "nodeFailure" ? "node" : trial.kind === "zonePartition" ? "network" : "zone";
  return `Without an intervention, it comes back only when the ${failed} is repaired, however long that takes.`;
}

function effectOn(
  finding: Finding,
  { findings, outcomes }: CheckAssessment,
): Pick<Fix, "resolves" | "figures" | "result"> {
  const remaining = findings.find(({ id }) => id === finding.id);
  // Another Service of the same application can stay down for a cause of its own.
  const own =
    outcomes.get(finding.subject) ??
    worstOfEachKind(finding.workloads.flatMap((one) => outcomes.get(one) ?? []));
  // No trial showed a finding that was read from the manifests, so none measures its fix.
  const outcome =
    finding.scenario === undefined ? undefined : own.find(({ trial }) => trial.kind === finding.trial.kind);
  const { resolvedText = "the finding is gone" } = ruleOf(finding);
  const figures = (remaining ?? outcome)?.figures;
  return {
    resolves: remaining === undefined,
    figures: figures ?? NO_HARM,
    result: figures === undefined ? resolvedText : resultText(finding, figures),
  };
}

function resultText(finding: Finding, figures: Figures): string {
  const { downSeconds, degradedSeconds, lowestSuccessRate, untilRepair } = figures;
  const lasting = (seconds: number): string =>
    untilRepair ? "until the repair" : `for ${secondsText(seconds)}`;
  if (finding.isWorker)
    return downSeconds > 0 ? `it has no running pod ${lasting(downSeconds)}` : "a pod keeps running";
  const requests =
    downSeconds > 0
      ? `it is down ${lasting(downSeconds)}`
      : degradedSeconds > 0
        ? `up to ${percentText(1 - lowestSuccessRate)} of requests fail ${lasting(degradedSeconds)}`
        : "no requests fail";
  if (finding.figures.neverEnds && !figures.neverEnds)
    return `the ${finding.trial.kind} finishes${parseSubject(finding.subject).kind === "service" ? `, and ${requests}` : ""}`;
  return ruleOf(finding).resultText?.(requests, figures) ?? requests;
}
