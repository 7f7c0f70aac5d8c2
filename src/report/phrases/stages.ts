/** Puts the stages of an outage into words. */
import { defaultResolutionUs, durationText } from "../../base/units/duration-text.js";
import { SECOND } from "../../base/units/time.js";
import { workloadKindOfSubject } from "../../kube/rules/workload-kinds.js";
import { OUTAGE_STAGES, roundedStages, type TimedStage } from "../../outages/diagnosis/stages.js";
import type { BlamedField, Diagnosis, OutageDiagnosis } from "../../outages/diagnosis/types.js";
import { causeText, chainText } from "./roots.js";

export interface ShownStage {
  /** The name of the stage, or `other` for the sum of the short ones. */
  readonly stage: string;
  readonly seconds: number;
  /** For example `until new pods are created`. */
  readonly text: string;
}

/** Stages below this fraction of the outage are shown as one. */
const SHORT_FRACTION = 0.02;

/** Rounds the stages so that what is shown of them still adds up to what is shown of their total. */
export function shownStages(stages: readonly TimedStage[]): ShownStage[] {
  const totalUs = stages.reduce((sum, { durationUs }) => sum + durationUs, 0);
  const rounded = roundedStages(stages, defaultResolutionUs(totalUs)).map(
    ({ stage, durationUs, isOpen }) => ({
      stage,
      us: durationUs,
      text: `${isOpen ? "and still waiting " : ""}until ${OUTAGE_STAGES[stage]}`,
      isShort: !isOpen && durationUs < SHORT_FRACTION * totalUs,
    }),
  );
  const short = rounded.filter(({ isShort }) => isShort);
  const other = { stage: "other", us: short.reduce((sum, { us }) => sum + us, 0), text: "in shorter stages" };
  const shown = short.length < 2 ? rounded : [...rounded.filter(({ isShort }) => !isShort), other];
  return shown.map(({ stage, us, text }) => ({ stage, seconds: us / SECOND, text }));
}

/** For example `45s until the lost pods are marked not Ready`. */
function stageText({ seconds, text }: ShownStage): string {
  return `${durationText(seconds * SECOND)} ${text}`;
}

/** Says what an outage consists of or, if it did not end, what it was waiting for. It returns a sentence or "". */
export function outageText({ stages, atEnd, field }: OutageDiagnosis): string {
  const open = stages.find(({ isOpen }) => isOpen);
  if (open !== undefined) return atEnd === undefined ? "" : waitText(open, atEnd, field);
  if (stages.every(({ stage }) => stage === "recovered")) return "";
  return stagesText(stages);
}

export function stagesText(stages: readonly TimedStage[]): string {
  return `The outage lasts ${shownStages(stages).map(stageText).join(", then ")}.`;
}

/** `blamed` is the field that began the outage, whose role the reader already knows. */
function waitText({ stage }: TimedStage, atEnd: Diagnosis, blamed: BlamedField | undefined): string {
  const { cause, chain } = atEnd;
  const isKnown = blamed !== undefined && blamed.setting === atEnd.field?.setting;
  const reason = chain.length === 0 || isKnown ? "" : `: ${chainText(chain)}`;
  const webhook = chain.find((root) => root.kind === "webhook");
  if (webhook)
    return `No new pod is created, because the admission webhook ${webhook.webhook} does not respond.`;
  if (cause.kind === "unschedulable") return `The new pods stay Pending${reason}.`;
  if (cause.kind === "notCreated") return `No new pod is created${reason}.`;
  if (cause.kind === "volume")
    return "The volume stays attached to the lost node until that node returns, is deleted or is marked out of service.";
  if (stage === "noticed") return "The control plane never marks the lost pods not Ready.";
  if (stage === "tainted") return "Kubernetes does not taint the lost nodes, so their pods are not evicted.";
  if (stage !== "evicted" && stage !== "created")
    return chain.length > 0 ? "" : `At the end, ${causeText(cause)}.`;
  return notReplacedText(cause.object, stage);
}

/** Says why a lost pod has no replacement. `stage` is the event that has not come. */
export function notReplacedText(workload: string, stage: "evicted" | "created"): string {
  const controller = workloadKindOfSubject(workload)?.controller;
  if (controller === undefined) return "No controller replaces a bare pod.";
  if (controller === "StatefulSet")
    return "A StatefulSet does not replace a pod on an unreachable node until the node returns or is deleted.";
  return stage === "evicted"
    ? "Its pods tolerate the unreachable node, so they are not evicted."
    : "No new pod is created.";
}
