/**
 * Puts the stages of an outage into words.
 *
 * A reader checks that the stages add up to the outage, so they are rounded together, and the short ones are merged instead
 * of dropped. For example, stages of 50s, 5m, 2s and 3s are shown as 50s, 5m and "5s in shorter stages". An outage that did
 * not end has no meaningful lengths, so its text says what it was waiting for.
 */
import { USER_STAGES } from "../../base/metrics/recovery-breakdown.ts";
import { defaultResolutionUs, durationText } from "../../base/units/duration-text.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import { workloadKindOfSubject } from "../../kube/rules/workload-kinds.ts";
import { type OutageStage, roundedStages, type TimedStage } from "../../outages/diagnosis/stages.ts";
import type { BlamedField, Diagnosis, OutageDiagnosis } from "../../outages/diagnosis/types.ts";
import { causeText, chainText } from "./roots.ts";

/** The event that ends each stage, as a clause that can follow "until". */
export const STAGE_ENDS: Readonly<Record<OutageStage, string>> = {
  ...USER_STAGES,
  step: "the runbook's steps are done",
  restarted: "the provider restarts the node",
  terminated: "the provider terminates the node",
  clusterUp: "a lost cluster is repaired and has booted",
  tainted: "the lost nodes get the NoExecute taint",
  evicted: "the lost pods are evicted (tolerationSeconds)",
  created: "new pods are created",
  launched: "a new node is launched and takes the pods (autoscaling.nodes.provisioning)",
  scheduled: "the new pods are scheduled",
  attached: "the volumes are attached",
  storage: "the storage serves the volumes",
  pulled: "the images are pulled",
  addressed: "the pods have IP addresses",
  quorum: "the application has a quorum",
  primary: "the primary runs again",
  writable: "writes no longer wait for a lost member",
  restored: "enough replicas have the restored data",
  serving: "a new or restarted pod gets requests",
  recovered: "requests succeed again",
};

export interface ShownStage {
  /** The name of the stage, or `other` for the sum of the short ones. */
  readonly stage: string;
  readonly seconds: number;
  /** For example `until new pods are created`. */
  readonly text: string;
}

/** Stages below this fraction of the outage are shown as one, if there are several. */
const SHORT_FRACTION = 0.02;

/** Says what an outage consists of or, if it did not end, what it was waiting for. It returns a sentence or "". */
export function outageText({ stages, atEnd, field }: OutageDiagnosis): string {
  const unfinished = stages.find(({ isOpen }) => isOpen);
  if (unfinished !== undefined) return atEnd === undefined ? "" : waitText(unfinished.stage, atEnd, field);
  // That an outage lasts until requests succeed again tells the reader nothing.
  if (stages.every(({ stage }) => stage === "recovered")) return "";
  return stagesText(stages);
}

export function stagesText(stages: readonly TimedStage[]): string {
  const parts = shownStages(stages).map(({ seconds, text }) => `${durationText(seconds * SECOND)} ${text}`);
  return `The outage lasts ${parts.join(", then ")}.`;
}

export function shownStages(stages: readonly TimedStage[]): ShownStage[] {
  const totalUs = totalUsOf(stages);
  const rounded = roundedStages(stages, defaultResolutionUs(totalUs));
  const short = rounded.filter(({ isOpen, durationUs }) => !isOpen && durationUs < SHORT_FRACTION * totalUs);
  if (short.length < 2) return rounded.map(shownStage);
  const long = rounded.filter((stage) => !short.includes(stage));
  const merged = { stage: "other", seconds: totalUsOf(short) / SECOND, text: "in shorter stages" };
  return [...long.map(shownStage), merged];
}

function shownStage({ stage, durationUs, isOpen }: TimedStage): ShownStage {
  const text = `${isOpen ? "and still waiting " : ""}until ${STAGE_ENDS[stage]}`;
  return { stage, seconds: durationUs / SECOND, text };
}

function totalUsOf(stages: readonly TimedStage[]): Micros {
  return stages.reduce((sum, { durationUs }) => sum + durationUs, 0);
}

/**
 * Says why the event of the `awaited` stage never came, from the diagnosis of the outage's last moment. `blamed` is the field
 * that began the outage. The reader already knows its role, so a chain that leads to it again is left out.
 */
function waitText(awaited: OutageStage, atEnd: Diagnosis, blamed: BlamedField | undefined): string {
  const { cause, chain } = atEnd;
  const webhook = chain.find((root) => root.kind === "webhook");
  if (webhook?.write !== undefined)
    return `${webhook.write} is rejected, because the admission webhook ${webhook.webhook} does not respond.`;
  if (webhook)
    return `No new pod is created, because the admission webhook ${webhook.webhook} does not respond.`;

  const isAlreadyExplained = blamed !== undefined && blamed.setting === atEnd.field?.setting;
  const explanation = chain.length === 0 || isAlreadyExplained ? "" : `: ${chainText(chain)}`;
  if (cause.kind === "unschedulable") return `The new pods stay Pending${explanation}.`;
  if (cause.kind === "notCreated") return `No new pod is created${explanation}.`;
  if (cause.kind === "volume")
    return "The volume stays attached to the lost node until that node returns, is deleted or is marked out of service.";

  switch (awaited) {
    case "noticed":
      return "The control plane never marks the lost pods not Ready.";
    case "tainted":
      return "Kubernetes does not taint the lost nodes, so their pods are not evicted.";
    case "evicted":
    case "created":
      return notReplacedText(cause.object, awaited);
    default:
      return chain.length > 0 ? "" : `At the end, ${causeText(cause)}.`;
  }
}

/** Says why a lost pod has no replacement. `awaited` is the event that has not come. */
export function notReplacedText(workload: string, awaited: "evicted" | "created"): string {
  const controller = workloadKindOfSubject(workload)?.controller;
  if (controller === undefined) return "No controller replaces a bare pod.";
  if (controller === "StatefulSet")
    return "A StatefulSet does not replace a pod on an unreachable node until the node returns or is deleted.";
  return awaited === "evicted"
    ? "Its pods tolerate the unreachable node, so they are not evicted."
    : "No new pod is created.";
}
