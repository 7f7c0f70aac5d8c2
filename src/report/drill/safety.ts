/** What a sheet says about the harm of a drill, when to abort it, and how to undo it. */
import { durationText } from "../../base/units/duration-text.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import { listText, nameText } from "../../base/words.ts";
import { objectivesOf } from "../../drill/objectives.ts";
import { isRestoreDrill } from "../../drill/restore-stages.ts";
import { counterpartId, isHarm, type Stage, stageId } from "../../drill/stages.ts";
import type { Prediction } from "../../drill/types.ts";
import { overdueUs, patienceUs } from "../../drill/undo.ts";
import { cleanCopySentences } from "../damage-text.ts";
import { failureInstructions } from "./failure-instructions.ts";
import { separateSafety } from "./separate-system.ts";
import { type StepInstructions, stepInstructions } from "./step-instructions.ts";

export interface Safety {
  readonly harm: readonly string[];
  readonly prepare: readonly string[];
  readonly abort: readonly string[];
  /** The first row after which undoing the failure is no safe abort. */
  readonly noReturn?: { readonly row: number; readonly text: string };
  /** In the order in which to do them. */
  readonly undoSteps: readonly string[];
}

/** A row of the sheet that is a step of a runbook. */
interface Step extends StepInstructions {
  readonly row: number;
  readonly stage: Stage;
}

const NAMES_MAX = 12;

const BEFORE = [
  "Agree on the expected harm with its owners. Back up etcd and the stores, and keep a console that does not depend on the target.",
  "From outside the cluster, start a request a second to each Service, and a numbered test write a second to each store.",
  "Check the nodes' names and the current context of your kubeconfig, and replace the words in capitals in the commands. Seatrial itself never changes a cluster.",
];

/** `stages` are those of the rows from 2 on. `endOf` returns the printed time at which a stage should end. */
export function safetyOf(
  stages: readonly Stage[],
  endOf: (id: string) => Micros,
  prediction: Prediction,
): Safety {
  if (isRestoreDrill(prediction.exercise)) return separateSafety(stages, harmSentences(stages, prediction));
  const steps = stages.flatMap((stage, index): Step | [] => {
    const own = stepInstructions(stage, prediction);
    return own ? { ...own, row: index + 2, stage } : [];
  });
  const repairs = stages.filter(({ kind }) => kind === "repair");
  const endUs =
    repairs.length > 0 ? Math.max(...repairs.map(({ id }) => endOf(id))) : overdueUs(prediction.expectation);
  const final = steps.find(({ isFinal }) => isFinal);
  const losesInstances = ["terminateInstance", "spotInterruption"].includes(
    prediction.exercise.failure?.kind ?? "",
  );
  const base = {
    harm: harmSentences(stages, prediction),
    prepare: [...BEFORE, ...steps.flatMap(({ prepare }) => prepare ?? [])],
    undoSteps: undoSentences(steps, (id) => durationText(endOf(id)), prediction),
  };
  if (losesInstances) {
    const text = "Point of no return: row 1, because a terminated instance cannot return.";
    const end = `After ${durationText(endUs)} at the latest, or if anything fails that the expected harm does not list, replace the instances.`;
    return { ...base, noReturn: { row: 1, text }, abort: ["Only before you begin.", text, end] };
  }
  const lastUs = final ? endOf(final.stage.after) : endUs;
  const limits = [
    ...limitSentences(stages, Math.min(lastUs, endUs), prediction),
    "Anything fails that the expected harm does not list, or a step is refused.",
  ];
  const end = `End the drill after ${durationText(endUs)}, even if a Service is still down.`;
  if (final === undefined) return { ...base, abort: [...limits, end] };
  const actsUs = endOf(final.stage.id);
  const text = `Point of no return: row ${final.row}, ${final.stage.text}${actsUs < Infinity ? `, done at ${durationText(actsUs)}` : ""}.`;
  const before = `The last moment to abort is before row ${final.row}${lastUs < Infinity ? `, at ${durationText(lastUs)}` : ""}. Go on only if everything so far went as expected.`;
  const after =
    "From then on, undoing the failure is no safe abort. Finish the runbook, and treat a delay as a real incident.";
  const { exercise } = prediction;
  const expiresUs = Math.min(
    ...[exercise, ...(exercise.later ?? [])].map(
      (one) => failureInstructions(one, prediction).expiresUs ?? Infinity,
    ),
  );
  const conflicts = [
    repairs.length > 0 &&
      endUs < actsUs &&
      `The failure is undone after ${durationText(endUs)}, before row ${final.row} is done. The runs do that step all the same. To rehearse it during the failure, lengthen the failure in the scenario.`,
    expiresUs < Infinity &&
      `The network fault removes itself after ${durationText(expiresUs)}, which reconnects the old side. Abort if row ${final.row} cannot be finished well before then.`,
  ].filter((one) => one !== false);
  return {
    ...base,
    noReturn: { row: final.row, text },
    abort: [...limits, ...conflicts, before, `${text} ${after}`],
  };
}

/** It is infinite if the stage did not end in some run. */
function worstUs(stage: Stage, { expectation }: Prediction): Micros {
  const id =
    stage.kind === "recovery" && expectation.stages.has(counterpartId(stage))
      ? counterpartId(stage)
      : stage.id;
  return Math.max(...expectation.runs.map((run) => (run.has(id) ? (run.get(id)?.atUs ?? Infinity) : 0)));
}

function harmsAmong(stages: readonly Stage[], prediction: Prediction): Stage[] {
  return stages
    .filter((stage) => isHarm(stage) && worstUs(stage, prediction) > 0)
    .sort((a, b) => worstUs(b, prediction) - worstUs(a, prediction) || 0);
}

function harmSentences(stages: readonly Stage[], prediction: Prediction): string[] {
  const { affected, noQuorumUs = 0 } = prediction.expectation;
  const harms = harmsAmong(stages, prediction);
  const lengthsOf = (kinds: readonly Stage["kind"][], endless: string): string[] =>
    harms
      .filter(({ kind }) => kinds.includes(kind))
      .map((stage) => {
        const us = worstUs(stage, prediction);
        return `${nameText(stage.of)} (${us < Infinity ? `up to ${durationText(us)}` : endless})`;
      });
  const lists = [
    ["Requests fail", lengthsOf(["recovery", "outage"], "no recovery")],
    ["Writes stop", lengthsOf(["writes"], "no recovery")],
    ["Acknowledged writes are permanently lost", lengthsOf(["dataLoss"], "all")],
    ["Pods are affected", [...affected].filter((of) => !of.startsWith("daemonset/")).map(nameText)],
  ] as const;
  const stuck = prediction.expectation.runs
    .flatMap((run) => [...run.values()])
    .find(({ kind, atUs, isBlocked }) => isBlocked || (kind === "drained" && atUs === undefined));
  const sentences = [
    ...lists.flatMap(([label, names]) =>
      names.length > 0 ? `${label}: ${listText(names, NAMES_MAX)}.` : [],
    ),
    ...noCopySentences(prediction),
    ...(noQuorumUs >= SECOND
      ? [
          `The Kubernetes API fails ${noQuorumUs < Infinity ? `for up to ${durationText(noQuorumUs)}` : "until the failure is undone"}, because etcd has no leader.`,
        ]
      : []),
    ...(stuck ? [`Expect ${stuck.detail ?? "a drain that does not finish"}.`] : []),
  ];
  return sentences.length > 0 ? sentences : ["The model expects no failed request and no lost pod."];
}

/** Says why a damaged store has no clean copy, for the first run in which that is so. */
function noCopySentences({ results }: Prediction): string[] {
  const rows = results.runs
    .flatMap(({ conditions = [] }) => conditions)
    .filter(({ facts }) => facts?.damage !== undefined && facts.damage.copy === undefined);
  return [...Map.groupBy(rows, ({ of }) => of).values()]
    .flatMap((group) => group.slice(0, 1))
    .map((row) => cleanCopySentences(row).join(" "));
}

/** A limit that falls after `lastUs` is left out, because nothing can be aborted then. */
function limitSentences(stages: readonly Stage[], lastUs: Micros, prediction: Prediction): string[] {
  const { objectives, expectation } = prediction;
  const outages = harmsAmong(stages, prediction).filter(({ kind }) => kind !== "dataLoss");
  const services = outages.filter(({ kind }) => kind !== "writes");
  const limits = (services.length > 0 ? services : outages).flatMap((stage) => {
    const us = worstUs(stage, prediction);
    const objectiveUs = (objectivesOf(stage, objectives, expectation)[0]?.atMost ?? 0) * SECOND;
    const [limitUs, reason] =
      objectiveUs >= us
        ? [objectiveUs, "which is its objective"]
        : [patienceUs(us), "well beyond the slowest run"];
    const text = `${stage.kind === "outage" ? "has been down for" : "is still down after"} ${durationText(limitUs < Infinity ? limitUs : 0)}, ${reason}`;
    return limitUs < lastUs ? { of: stage.of, text } : [];
  });
  return Array.from(
    Map.groupBy(limits, ({ text }) => text),
    ([text, own]) =>
      `${own.length > 1 ? "One of " : ""}${listText(
        own.map(({ of }) => nameText(of)),
        NAMES_MAX,
      )} ${text}.`,
  );
}

/** An abort can come before the runbook's own way back, so every step that leaves something behind is listed. */
function undoSentences(
  steps: readonly Step[],
  timeOf: (id: string) => string,
  prediction: Prediction,
): string[] {
  const { exercise, model } = prediction;
  const ifDone = (part: "beforeUndo" | "undo", some: readonly Step[]): string[] =>
    some.flatMap((step) => (step[part] ? `If row ${step.row} was done: ${step[part]}` : []));
  const after = (what: Step["undoAfter"]): string[] =>
    ifDone(
      "undo",
      steps.filter(({ undoAfter }) => undoAfter === what),
    );
  const failures = [exercise, ...(exercise.later ?? [])].flatMap((one) => {
    if (one.failure === undefined) return [];
    const when = timeOf(stageId("repair", one === exercise ? "" : one.name));
    return `${exercise.later ? `For "${one.failure.name}", after` : "After"} ${when}, or when you abort: ${failureInstructions(one, prediction).undo}`;
  });
  const failbacks = (exercise.failure ? (model.network.entryPoints ?? []) : []).flatMap((entry) =>
    entry.kind === "dns" && entry.isFailbackManual
      ? `If ${entry.name} has left a location, enable that again. It does not fail back by itself.`
      : [],
  );
  const all = [
    ...ifDone("beforeUndo", steps),
    ...failures,
    ...after(undefined),
    ...after("cluster"),
    ...failbacks,
    ...after("traffic"),
  ];
  return all.length > 0 ? all : ["The steps leave nothing to undo."];
}
