/** What to do or to watch in each stage. */
import { unreachable } from "../../base/assert.ts";
import { durationText } from "../../base/units/duration-text.ts";
import { isRestoreDrill } from "../../drill/restore-stages.ts";
import { BEGIN, type Stage } from "../../drill/stages.ts";
import type { Prediction } from "../../drill/types.ts";
import { command } from "./commands.ts";
import { failureInstructions } from "./failure-instructions.ts";
import { separateInstruction } from "./separate-system.ts";
import { stepInstructions } from "./step-instructions.ts";

export function stageInstruction(stage: Stage, prediction: Prediction): string {
  const { kind, of, after } = stage;
  const { model, exercise } = prediction;
  if (isRestoreDrill(exercise) || kind === "backup") return separateInstruction(stage, prediction);
  const actor = model.actors.find(({ name }) => name === of);
  switch (kind) {
    case "detection":
      return `${command("watchNodes")} shows the first node as NotReady.`;
    case "nodesBack":
      return `${command("watchNodes")} shows the first of the lost nodes as Ready.`;
    case "eviction":
      return `${watchPods(of)} shows its first pod as Terminating.`;
    case "scheduling":
      return "The replacement has a node.";
    case "start":
      return `${watchPods(of)} shows the pod as Running.`;
    case "ready":
      return "All containers of that pod are Ready.";
    case "trigger":
      return actor?.trigger.kind === "at"
        ? "Begin the runbook at the expected time."
        : "The alert reaches the people on call.";
    case "decision":
      return "The people in charge have decided, and the first step begins.";
    case "failure": {
      const { target, cause } = failureInstructions(
        exercise.later?.find(({ name }) => name === of) ?? exercise,
        prediction,
      );
      return `Target: ${target}. ${cause}`;
    }
    case "repair":
      return "Follow the whole list for undoing it. Write the time at which you did, also if you aborted.";
    case "drained":
      return "The drain has ended without an error. Write failed if it gave up.";
    case "failover":
      return "Optional. The store's status or log shows the new primary or leader.";
    case "dnsRecord":
      return "Optional. The authoritative name server gives another answer.";
    case "dnsCaches":
      return "Optional. The last of the users' resolvers gives that answer.";
    case "entryFailover":
      return "Optional. No user is sent to the lost location any more.";
    case "writes":
      return "The total time in which no test write was acknowledged.";
    case "recovery":
      return `The users' requests succeed again.${after === BEGIN ? " Write 0s if none failed." : ""}`;
    case "outage":
      return `The length of the longest period in which the users' requests failed, or 0s.${stage.beginsUs ? ` In the slowest run, it begins after ${durationText(stage.beginsUs)}.` : ""}`;
    case "dataLoss":
      if (of === "etcd/objects")
        return "The age, at the failure, of the oldest change to an API object that is missing, or 0s.";
      return "The time between the first and the last acknowledged test write that is missing, and at least 1s if any is. Otherwise 0s.";
    case "step":
      return stepInstructions(stage, prediction)?.how ?? "";
    default:
      return unreachable(kind);
  }
}

function watchPods(workload: string): string {
  return command("watchPods", workload.split("/")[1] ?? "default");
}
