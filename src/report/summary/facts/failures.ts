/** What the recovery table says about the failures as a whole. */

import { isWithoutQuorum } from "../../../base/metrics/outage-ends.ts";
import { secondsText } from "../../../base/units/duration-text.ts";
import { capitalised, inClustersText, listText, nameText } from "../../../base/words.ts";
import { wasStarting } from "../../../outages/recovery-time.ts";
import type { FailureOutcome } from "../../../outages/types.ts";
import { failureCount } from "../../failure-groups.ts";
import { type Incident, incidentSentence, incidentsOf } from "../../incidents.ts";
import { sharedText } from "../../recovery-text.ts";
import type { Sentence } from "../prose.ts";
import { type Fact, type FactSources, outcomeIn } from "./fact.ts";

/** A failure that meets a Service that is already down tests nothing, so this comes before any other result. */
export function alreadyDownFacts({ input, results, recovery }: FactSources): Fact[] {
  // A failure that finds no target has a fact of its own.
  if (input.hasFailures && incidentsOf(results).length === 0) {
    const sentences = [
      "No failure occurred in these runs, so no recovery was tested.",
      "--each-failure injects the standard ones.",
    ];
    return [{ severity: "answer", sentences, reason: "noFailure" }];
  }
  const all = (recovery?.failures ?? []).flatMap(({ rows, isUncovered }) => (isUncovered ? [] : rows));
  // A miss under another failure matters more, and the table still says "was down".
  const missing = new Set(
    all.flatMap(({ of, wasDown, result }) => (!wasDown && result === "missed" ? of : [])),
  );
  const rows = all.filter(({ of, wasDown }) => wasDown && !missing.has(of));
  const names = [...new Set(rows.map(({ of }) => nameText(of)))];
  if (names.length === 0) return [];
  const [verb, its] = names.length === 1 ? ["was", "its"] : ["were", "their"];
  const event = incidentsOf(results).length > 0 ? "failure" : "step";
  const sentence = rows.every(({ wasClosedOut }) => wasClosedOut)
    ? `${listText(names)} can find no node even before the ${event}, because a required anti-affinity closes nodes to ${its} pods.`
    : `${listText(names)} ${verb} already down before the ${event} took effect, so ${its} recovery was not tested.`;
  const hint = results.runs.some((run) => rows.some(({ of }) => wasStarting(run, of)))
    ? ["The cluster was still starting; inject the failure after a sufficient warmUp."]
    : [];
  return [{ severity: "answer", sentences: [sentence, ...hint], startsWithName: true, reason: "wasDown" }];
}

/** A fence or a promotion can cause a longer outage than the failure did. */
export function pendingRunbookFacts(sources: FactSources): Fact[] {
  const { timeline, result } = outcomeIn(sources) ?? {};
  const names = (timeline?.unfinished ?? []).map((name) => `"${name}"`);
  if (names.length === 0 || result === "missed") return [];
  const subject = `${names.length > 1 ? "runbooks" : "runbook"} ${listText(names)}`;
  const sentence = `The run ended before ${subject} could finish. Later steps can cause an outage or lose data, so raise the horizon.`;
  return [{ severity: "problem", sentences: [sentence], reason: "pendingRunbook", isEssential: true }];
}

/** The table names the failures too, so a long list would only lengthen the verdict. */
const NAMED_MAX = 2;

/** The sentences about the requests describe one failure. This names all from which the cluster did not recover. */
export function manualActionFacts(sources: FactSources): Fact[] {
  const { recovery, underFailures, services } = sources;
  const failures = recovery?.failures ?? [];
  const [repaired] = failures.filter(({ rto }) => rto?.end === "repair");
  if (underFailures === undefined) {
    if (repaired === undefined) {
      const noQuorum = failures.find((one) => one.noQuorum?.censored)?.noQuorum;
      return noQuorum
        ? [
            {
              severity: "problem",
              of: "etcd",
              sentences: noQuorumSentences(sources, noQuorum.clusters),
              startsWithName: true,
              reason: "noQuorum",
              isEssential: true,
            },
          ]
        : [];
    }
    const { text, startsWithName } = untilRepairSentence(repaired, services);
    return [
      {
        severity: "problem",
        of: repaired.of,
        sentences: [text],
        startsWithName,
        reason: "lastingOutage",
        isEssential: true,
      },
    ];
  }
  const unaided = failures.filter(({ manualAction }) => manualAction === "yes");
  const unrepaired = unaided.filter((outcome) =>
    underFailures.some(
      (under) => outcomeIn(under)?.failure === outcome.failure && awaitsRepair(outcome, under),
    ),
  );
  const manual = unaided.filter((outcome) => !unrepaired.includes(outcome));
  const open = failures.filter((outcome) => !unaided.includes(outcome) && outcome.rto?.end === "none");
  const absent = failures.filter(({ didNotOccur }) => didNotOccur);
  const some = (part: readonly FailureOutcome[]): string =>
    `${failureCount(part)} of ${failureCount(failures)} failures`;
  const names = (part: readonly FailureOutcome[]): string =>
    part.length > NAMED_MAX ? "" : `: ${listText(part.map(({ failure }) => failure))}`;
  const sentences = [
    ...(manual.length === 0
      ? []
      : [`${some(manual)} ${failureCount(manual) === 1 ? "needs" : "need"} manual action${names(manual)}.`]),
    ...(unrepaired.length === 0
      ? []
      : [
          `There is no recovery before the repair, which is beyond the end of the run, under ${some(unrepaired)}${names(unrepaired)}.`,
        ]),
    ...(open.length === 0 ? [] : [`The run ended before the recovery under ${some(open)}${names(open)}.`]),
    ...(absent.length === 0 ? [] : [`${some(absent)} did not occur or found no target${names(absent)}.`]),
    ...(recovery?.sharedFailures ? [sharedText(recovery)] : []),
  ];
  return sentences.length === 0
    ? []
    : [{ severity: "problem", sentences, reason: undefined, isEssential: true }];
}

/** A run that ends before a repair does not show whether etcd needs more than that repair. */
function noQuorumSentences(
  { input, results }: FactSources,
  clusters: readonly string[] | undefined,
): string[] {
  const repairs = results.runs.flatMap((run) => {
    const loss = run.conditions?.find((row) => isWithoutQuorum(row) && row.untilUs === null);
    return loss
      ? [
          incidentsOf({ runs: [run] }).findLast(
            (incident) => incident.atUs <= loss.fromUs && outlastsRun(incident),
          ),
        ]
      : [];
  });
  const [first] = repairs;
  const lost = `etcd did not get its quorum back${inClustersText(clusters)}`;
  return first === undefined || repairs.includes(undefined)
    ? [`${lost}, so the cluster needs manual action.`]
    : [`${lost} before the run ended.`, capitalised(incidentSentence([first], input.terms))];
}

function awaitsRepair({ rto, noQuorum }: FailureOutcome, { results }: FactSources): boolean {
  return (rto?.end === "none" || noQuorum?.censored === true) && incidentsOf(results).some(outlastsRun);
}

function outlastsRun({ endedUs, repairDueUs }: Incident): boolean {
  return endedUs === null && repairDueUs !== undefined;
}

/** The other sentences describe the Service's longest outage, which need not be the one that waited for a repair. */
function untilRepairSentence({ of, rto }: FailureOutcome, services: FactSources["services"]): Sentence {
  const longest = services.find((service) => service.of === of)?.recovery?.worst.value ?? 0;
  if (rto !== null && rto.value < longest) {
    const text = `The ${secondsText(rto.value)} outage of ${nameText(of)} ended only when its failure was repaired.`;
    return { text, startsWithName: false };
  }
  return { text: `${nameText(of)} did not recover until the failure was repaired.`, startsWithName: true };
}
