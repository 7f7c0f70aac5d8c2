/** Formats the output of `seatrial explain` as text and as JSON. */

import { faultText } from "../../kube/api/pod-faults.ts";
import { describeChanges } from "../../snapshot/change-text.ts";
import { type Explanation, eventNote } from "../../snapshot/explain.ts";
import { explanationText } from "../../snapshot/explanation-text.ts";
import type { ExplainedSnapshot } from "../../snapshot/queries/explain-snapshot.ts";
import { shortened } from "../check/groups.ts";
import { dryRunText } from "./autoscaler.ts";
import { admittedBlocks, waitingBlocks } from "./queues.ts";
import { versionLine } from "./version.ts";

const BROKEN_MAX = 20;

export function explainedSnapshotText(
  {
    explanations,
    held,
    stranded,
    kubernetesVersion,
    queued = [],
    broken = [],
    autoscaler,
  }: ExplainedSnapshot,
  width: number,
): string {
  return [
    ...shortened(
      broken.map(({ pod, node, reason }) => `${pod}: has a node (${node}), but is ${faultText(reason)}`),
      BROKEN_MAX,
    ),
    ...Array.from(held, ([pod, { node, reason, returns }]) =>
      returns
        ? `${pod}: recreated on ${node}, so the drained node is not empty: ${reason}`
        : `${pod}: kubectl drain cannot evict it from ${node}: ${reason}`,
    ),
    ...Array.from(stranded, ([pod, node]) => `${pod}: waiting for its unreachable node ${node}`),
    ...[...admittedBlocks(queued), ...waitingBlocks(queued)].map((lines) => `${lines.join("\n")}\n`),
    explanations.length === 0 && broken.length > 0
      ? "No pod waits for a node."
      : explanationsText(explanations, width),
    ...(autoscaler === undefined ? [] : ["", dryRunText(autoscaler, width), ""]),
    versionLine(kubernetesVersion),
  ].join("\n");
}

export function explanationsText(explanations: readonly Explanation[], width: number): string {
  if (explanations.length === 0) return "No pod is Pending.";
  return explanations.map((explanation) => explanationText(explanation, width)).join("\n\n");
}

export function explanationsJson({
  explanations,
  kubernetesVersion,
  queued,
  broken,
  autoscaler,
}: ExplainedSnapshot): string {
  return JSON.stringify(
    { kubernetesVersion, explanations: explanations.map(withEvent), queued, broken, autoscaler },
    undefined,
    2,
  );
}

/** Adds the event that kube-scheduler would write, and a sentence for each suggestion. */
function withEvent(explanation: Explanation): object {
  const { message, suggestions, ...rest } = explanation;
  const { verdict } = rest;
  const failed = message !== undefined && verdict.kind !== "gated";
  return {
    ...rest,
    message,
    ...(failed ? { event: { type: "Warning", reason: "FailedScheduling", note: eventNote(message) } } : {}),
    suggestions: suggestions.map((suggestion) => ({
      ...suggestion,
      text: describeChanges(suggestion.changes),
    })),
  };
}
