/**
 * The words of a sheet for damaged data. The usual instructions stop, fence and restore the members of a store, which would
 * destroy the writes of production here. These replace all of them: they act only on a separate system, and have no command.
 */
import { present } from "../../base/assert.ts";
import type { DataDamage } from "../../base/failures/fault-injector.ts";
import { isStep } from "../../base/step-kinds.ts";
import { durationText } from "../../base/units/duration-text.ts";
import { listText, nameText } from "../../base/words.ts";
import type { FailureModel } from "../../cluster/model/failures.ts";
import type { Stage } from "../../drill/stages.ts";
import type { Prediction } from "../../drill/types.ts";
import type { Safety } from "./safety.ts";

export const REMOVE_SYSTEM = "Erase the separate system, because it holds a copy of production's data.";

const TALK_THROUGH =
  "Leave production as it is. Do this step on the separate system if that has the part, and otherwise talk it through.";

export function separateTarget({ targets }: FailureModel): string {
  const stores = targets.flatMap((target) => (target.kind === "store" ? nameText(target.of) : []));
  return `a restore of ${listText(stores, stores.length)} to a separate system`;
}

export function pretendedDamage({ damage }: FailureModel): string {
  const { unnoticedUs, destroysBackups } = present(damage, "the failure damages data");
  const began = unnoticedUs > 0 ? `, and began ${durationText(unnoticedUs)} ago` : "";
  const copies = destroysBackups
    ? " Use only immutable or offline backups, and no credential or key that production holds."
    : "";
  return `Damage nothing. Tell the people on call, as an exercise, that damaged data has been found${began}.${copies}`;
}

/** `realHarm` describes the harm of the real failure, as the runs show it. */
export function separateSafety(stages: readonly Stage[], realHarm: readonly string[]): Safety {
  const kinds = stages.flatMap(({ restores }) => restores?.source.kind ?? []);
  return {
    harm: ["The drill leaves production as it is. A real incident would do this harm:", ...realHarm],
    prepare: [
      "Set up a separate system with the hardware of production, and with test instances of the Services. Protect it as you protect production's data.",
      "Give it no route to production's stores, their leader locks or their clients, and only read access to the backups. A restored store keeps its settings, so turn off its archiving, its backups and its jobs.",
      ...(kinds.some((kind) => kind !== "delayedReplica")
        ? [
            "Choose as the moment of the damage one just before a recent backup began. That is the worst case: the backup before it is the oldest, and has the longest log.",
          ]
        : []),
      ...(kinds.includes("delayedReplica")
        ? [
            "Put a snapshot of the delayed replica's volume on the separate system, and leave the replica itself running. Choose as the moment of the damage the last write that it has received.",
          ]
        : []),
    ],
    abort: [
      "The separate system can reach a store of production, or can write to the backups.",
      "Reading the backups slows production down.",
    ],
    undoSteps: [REMOVE_SYSTEM],
  };
}

export function separateInstruction(stage: Stage, prediction: Prediction): string {
  const { unnoticedUs }: DataDamage = present(prediction.exercise.failure?.damage, "the drill restores data");
  switch (stage.kind) {
    case "trigger":
      return "The message reaches the people on call.";
    case "decision":
      return "The people in charge have chosen the copy and the moment to return to, and the first step begins.";
    case "backup":
    case "step":
      return stage.restores ? restoreInstruction(stage.restores) : stepInstruction(stage, prediction);
    case "writes":
      return "The time from the beginning until the separate system acknowledges a test write.";
    case "recovery":
      return "A test instance that uses the restored data answers correctly.";
    case "outage":
      return "The time from the beginning until a test instance that uses the restored data answers correctly.";
    case "dataLoss":
      return `The time from the newest write in the restored data to the chosen moment${unnoticedUs > 0 ? `, plus the ${durationText(unnoticedUs)} until the notice` : ""}.`;
    default:
      return TALK_THROUGH;
  }
}

function restoreInstruction({ store, source, field }: NonNullable<Stage["restores"]>): string {
  const name = nameText(store);
  const opens = "The stage ends when the store accepts connections, and a query shows the expected data.";
  if (source.kind === "delayedReplica")
    return `On the separate system, roll the snapshot of the delayed replica of ${name} forward to just before the chosen moment. ${opens}`;
  if (field === "replay")
    return `On the separate system, replay the archived log of one whole interval, up to just before the chosen moment. ${opens}`;
  const ends =
    source.kind === "backup"
      ? opens
      : "The stage ends when the store reports that it begins to replay the log.";
  return `Restore the last backup of ${name} from before the chosen moment to the separate system. ${ends}`;
}

function stepInstruction({ of, index = 0 }: Stage, { model }: Prediction): string {
  const step = present(
    model.actors.find(({ name }) => name === of)?.steps[index],
    "the stage is a step of a runbook",
  );
  if (step.kind === "wait") return `Wait for ${durationText(step.forUs)}.`;
  if (step.kind === "restoreData")
    return "Look for a copy from before the damage, and restore it to the separate system. Write failed if there is none.";
  if (step.kind === "rebuildReplica")
    return "Add empty replicas to the separate system. The stage ends when they have caught up.";
  return isStep(step.kind, "onData") ? "Do this on the separate system only." : TALK_THROUGH;
}
