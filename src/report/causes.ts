/** Ranks the causes of failed requests over a set of runs, and puts them into words. */

import { isChosen } from "../assessment/challenge/chosen-runs.ts";
import { present } from "../base/assert.ts";
import type { CauseFacts, CpuShortage } from "../base/metrics/cause-facts.ts";
import { type CauseKindName, causeKind } from "../base/metrics/cause-kinds.ts";
import { type CauseRow, EFFECTS, failedIn } from "../base/metrics/causes.ts";
import { amountText } from "../base/metrics/metric-text.ts";
import type { Replication } from "../base/metrics/replication.ts";
import {
  clusterObjectKey,
  guessedZoneKey,
  type ObjectLines,
  placeOfSetting,
  storeKey,
} from "../base/metrics/settings.ts";
import { isPlacedStore } from "../base/metrics/subject.ts";
import { durationText } from "../base/units/duration-text.ts";
import { MINUTE, type Micros, SECOND } from "../base/units/time.ts";
import { capitalised, listText, subjectText } from "../base/words.ts";
import { diagnose } from "../outages/diagnosis/diagnose.ts";
import type { Expiry } from "../outages/diagnosis/expiry.ts";
import { largestFirst, mainCause } from "../outages/diagnosis/main-cause.ts";
import type { BlamedField, Diagnosis, Root } from "../outages/diagnosis/types.ts";
import { adviceFor } from "../remedies/list/list.ts";
import { chainText, withCluster } from "./phrases/roots.ts";

/** A cause matters if it explains at least this fraction of the failed requests, and one request in some run. */
const MATTERS_MIN_FRACTION = 0.1;
/** The periods that are reported hold at least this fraction of a cause's failed requests. */
const PERIODS_FRACTION = 0.99;

/** One kind of cause, over all the Services and objects that it affected. */
export interface RankedCause extends Pick<CauseFacts, "safeguards"> {
  readonly kind: CauseKindName;
  /** The chain of its diagnosis, which ends with the root cause. */
  readonly roots: readonly Root["kind"][];
  /** The affected Services and the objects at fault, each in descending order of failed requests. */
  readonly services: readonly string[];
  readonly objects: readonly string[];
  /** The fraction of all failed requests that this cause explains. */
  readonly share: number;
  /** The mean number of failed requests over the scenario's own runs, including those without this cause. */
  readonly failedRequests: number;
  /** The number of the scenario's own runs in which the cause occurred. It is 0 if only a run of the challenge has it. */
  readonly runs: number;
  /** The number of the scenario's own runs. */
  readonly ofRuns: number;
  /** If the failures take turns: the one that these runs had. */
  readonly failure?: string;
  /** The run in which the cause did the most harm, or else that of `atExpiry`. The texts below describe this run. */
  readonly worst: {
    readonly replication: number;
    readonly failedRequests: number;
    readonly fromUs: Micros;
    readonly untilUs: Micros;
    /** The total length of the periods with failed requests. */
    readonly durationUs: Micros;
  };
  /** Set if it was what failed the requests when the bound of a missed RTO ran out, and has a remedy. */
  readonly atExpiry?: true;
  /** Set if the run ended with more work than cores, so that no faster recovery would have helped. */
  readonly isLastingOverload?: true;
  /** Set if it failed requests because too few pods were left for them. */
  readonly isOverload?: true;
  /** Set if it still failed requests when the run ended. */
  readonly isOngoing?: true;
  /** The Service through which the requests depend on the object at fault. */
  readonly via?: string;
  /** Whether the cause explains enough of the harm to deserve a remedy. */
  readonly matters: boolean;
  /** What happened, as a clause without a capital letter or a full stop. */
  readonly clause: string;
  /** The observations that explain the clause, as full sentences, or "". */
  readonly note: string;
  /** The clause, the note and the other affected objects, in one or more full sentences. */
  readonly sentence: string;
  /** The part of `sentence` about the other affected objects and clusters, or "". */
  readonly alsoAffected: string;
  /** When requests failed, such as `from 6m to 7m 05s (1m 05s)`. */
  readonly when: string;
  /** The Kubernetes setting involved, or "". */
  readonly setting: string;
  /** Where that setting is, or would be added, as `FILE:LINE`, which `, value NAME` follows for a chart. It is "" if that is in no file. */
  readonly location: string;
  /** A full sentence. It is "" if the cause does not matter or has no known remedy. */
  readonly remedy: string;
  /** Set if the fix of a risk takes the place of the remedy. */
  readonly hasSimulatedFix?: boolean;
}

type Run = Pick<Replication, "replication" | "causes" | "conditions"> & Partial<Pick<Replication, "facts">>;

interface RunRow extends CauseRow {
  readonly run: Run;
  /** Set on the row that failed the requests when the bound of a missed RTO ran out. */
  readonly expiry?: Expiry;
}

/**
 * Returns the causes in descending order of failed requests. `runs` are the runs of one policy. With `service`
 * (`service/NAMESPACE/NAME`), only the requests to that Service count.
 */
export function rankCauses(
  runs: readonly Run[],
  service?: string,
  lines: ObjectLines = {},
  expiry?: Expiry,
): RankedCause[] {
  const rows = runs.flatMap((run) =>
    run.causes
      .filter(({ of }) => service === undefined || of === service)
      .map((row) => ({ ...row, run, ...(row === expiry?.cause && { expiry }) })),
  );
  const total = failedIn(rows);
  return largestFirst(rows, ({ kind }) => kind).map((group) => rank(group, total, runs, lines));
}

/** Says for how long and when the requests to a Service failed in one run, or returns "" if none did. */
export function failingTimeText(
  { causes, conditions = [] }: Omit<Run, "replication">,
  service: string,
): string {
  // A queued request counts as failed only after its last retry, which can be long after the outage began.
  const sinceUs =
    conditions.find((row) => row.condition === "unanswered" && row.of === service)?.fromUs ||
    Number.POSITIVE_INFINITY;
  const periods = periodsOf(
    causes
      .filter(({ of }) => of === service)
      .map((row) => (row.ongoing ? { ...row, fromUs: Math.min(row.fromUs, sinceUs) } : row)),
  );
  if (periods.length === 0) return "";
  const { from, until, length } = extentTexts(periods);
  if (from === until) return `within ${length} at ${from}`;
  return periods.length > 1
    ? `in ${periods.length} periods totalling ${length}`
    : `in ${length}, from ${from} to ${until}`;
}

function rank(rows: readonly RunRow[], total: number, runs: readonly Run[], lines: ObjectLines): RankedCause {
  const byRun = largestFirst(rows, ({ run }) => run);
  const expired = expiredRow(rows);
  const worstRows = byRun.find(([row]) => row?.run === expired?.run) ?? byRun[0] ?? [];
  const lasting = mainCause(worstRows.filter((row) => isLastingOverload(row)));
  const main = lasting ?? expired ?? mainRow(worstRows);
  const shortage = main.facts?.cpuShortage;
  const diagnosis = diagnose(main.run, main);
  const kind = causeKind(main.kind);
  const differsBetweenRuns = byRun.some((ofRun) => {
    const own = ofRun.filter(({ object }) => object === main.object);
    return mainRow(own.length > 0 ? own : ofRun).detail !== main.detail;
  });
  const otherClusters = [
    ...new Set(rows.flatMap(({ cluster }) => (cluster === main.cluster ? [] : (cluster ?? [])))),
  ];
  const clause = (differsBetweenRuns && kind.anywhere) || kind.sentence;
  const words = {
    object: subjectText(main.object),
    // The diagnosis of Pending pods says more than the scheduler's message.
    detail: main.facts?.pending && diagnosis.chain.length > 0 ? "" : (main.detail ?? ""),
    allDetails: detailsText(worstRows.filter(({ object }) => object === main.object)),
    replicas: main.facts?.replicas,
    lostAnnouncers: main.facts?.lostAnnouncers,
    hasLostAllNodes: main.facts?.hasLostAllNodes,
    uncheckedKind: main.facts?.uncheckedKind,
    isolatedStore: main.facts?.isolatedStore && subjectText(main.facts.isolatedStore.of),
    isPlaced: isPlacedStore(main.object),
  };
  const share = failedIn(rows) / total;
  const ownRows = rows.filter(({ run }) => !isChosen(run));
  const ownRunCount = runs.filter((run) => !isChosen(run)).length;
  const matters =
    (lasting ?? expired) !== undefined || (share >= MATTERS_MIN_FRACTION && failedIn(worstRows) >= 1);
  const periods = periodsOf(worstRows);
  const others = largestFirst(worstRows, ({ object }) => object)
    .map((group) => mainRow(group).object)
    .filter((object) => object !== main.object && !otherClusters.some((name) => object === `cluster/${name}`))
    .map((object) => subjectText(object));
  const first = [
    withCluster(clause(words), main, clause === kind.sentence),
    EFFECTS[shortage && main.kind === "unschedulable" ? "overload" : main.effect],
  ]
    .filter((part) => part !== "")
    .join(", so ")
    .concat(
      shortage ? ` (${shortageText(shortage)}${shortage.defaultLimit ? ", their CPU limit" : ""})` : "",
    );
  const guess = guessedZoneTexts(main, lines);
  const notes = [main.note ?? "", reasonText(diagnosis), guess?.note ?? ""];
  const alsoAffected = [
    others.length === 0 ? "" : `the same kind of problem affected ${listText(others)}`,
    otherClusters.length === 0
      ? ""
      : `it also happened in ${listText(otherClusters.map((name) => `cluster ${name}`))}`,
  ];
  return {
    kind: main.kind,
    roots: diagnosis.chain.map((root) => root.kind),
    services: largestFirst(rows, ({ of }) => of).map((group) => mainRow(group).of),
    objects: largestFirst(rows, ({ object }) => object).map((group) => mainRow(group).object),
    share,
    failedRequests: failedIn(ownRows) / ownRunCount,
    runs: new Set(ownRows.map(({ run }) => run)).size,
    ofRuns: ownRunCount,
    worst: { replication: main.run.replication, failedRequests: failedIn(worstRows), ...extentOf(periods) },
    ...(expired && { atExpiry: true }),
    ...(main.facts?.safeguards && { safeguards: main.facts.safeguards }),
    ...(lasting && { isLastingOverload: true }),
    ...(main.effect === "overload" && { isOverload: true }),
    ...(periods.at(-1)?.ongoing && { isOngoing: true }),
    ...(main.via !== undefined && { via: main.via }),
    matters,
    clause: first,
    note: sentencesOf(notes),
    sentence: sentencesOf([
      first,
      ...notes,
      main.via === undefined ? "" : `requests to ${subjectText(main.of)} depend on ${subjectText(main.via)}`,
      ...alsoAffected,
    ]),
    alsoAffected: sentencesOf(alsoAffected),
    when: whenText(periods),
    setting: guess ? "external" : (diagnosis.field?.setting ?? ""),
    location: guess?.location ?? locationText(diagnosis.field, lines, main.cluster),
    remedy: matters
      ? sentencesOf(guess?.remedies ?? withMoreCores(remediesFor(main, diagnosis), diagnosis))
      : "",
  };
}

/** The outage of a store whose zone `init` has guessed may not happen in the real system, so the guess is the first thing to check. */
function guessedZoneTexts(
  { object, facts }: RunRow,
  lines: ObjectLines,
): { note: string; remedies: string[]; location: string } | undefined {
  const entry = lines[guessedZoneKey(object)];
  const line = entry?.lines.external;
  const hasLostZone = facts?.outage === "tooFewMembers" || facts?.outage === "membersCutOff";
  if (entry === undefined || line === undefined || !hasLostZone) return undefined;
  return {
    note: "its single zone is a guess of init, because manifests do not show a standby",
    remedies: [
      `if ${subjectText(object)} has a standby in another zone, add that zone to its entry in spec.external`,
      "otherwise, give it one",
    ],
    location: sourcePlaceText({ file: entry.files?.external ?? entry.file, line }),
  };
}

/** Overloaded pods fail their probes in turns, so a cause can pause just when the run ends. */
function isLastingOverload({ facts, run, of, untilUs, failedRequests }: RunRow): boolean {
  return (
    facts?.cpuShortage !== undefined &&
    failedRequests >= 1 &&
    run.conditions?.some((one) => one.of === of && one.condition === "unanswered") === true &&
    run.causes.some((cause) => cause.of === of && cause.ongoing && cause.untilUs <= untilUs + MINUTE)
  );
}

function shortageText({ workCores, cores }: CpuShortage): string {
  const digits = workCores - cores >= 10 ? 0 : workCores - cores >= 0.5 ? 1 : 2;
  return `${Number(workCores.toFixed(digits))} cores of work on ${Number(cores.toFixed(digits))}`;
}

/** More replicas or lower requests do not help on nodes that lack the cores. Other roots still have to be removed. */
function withMoreCores(remedies: readonly string[], { cause, chain }: Diagnosis): readonly string[] {
  const shortage = cause.facts?.cpuShortage;
  if (shortage?.limitedBy !== "nodes") return remedies;
  const more = `add nodes and run pods on them, to end the overload of ${shortageText(shortage)}`;
  return chain.every(({ kind }) => kind === "rejected") ? [more] : [...remedies, more];
}

/** Returns the largest row that is like the one at the expiry of a missed RTO, if there is a remedy for it. */
function expiredRow(rows: readonly RunRow[]): RunRow | undefined {
  const current = rows.find(({ expiry }) => expiry !== undefined);
  if (current?.expiry === undefined) return undefined;
  const { run, expiry } = current;
  const row = { ...mainRow(rows.filter((one) => one.run === run && isAlike(one, current))), expiry };
  return remediesFor(row, diagnose(run, row)).length > 0 ? row : undefined;
}

/** What the pods waited for at the expiry comes first. */
function remediesFor({ run, object, expiry }: RunRow, diagnosis: Diagnosis): string[] {
  const waits = expiry?.wait ? [{ ...expiry.wait, object, field: undefined }] : [];
  return [...new Set([...waits, diagnosis].map((one) => adviceFor(one, run.causes)))].filter(
    (text) => text !== "",
  );
}

function isAlike(a: CauseRow, b: CauseRow): boolean {
  return (
    a.object === b.object &&
    a.cluster === b.cluster &&
    a.effect === b.effect &&
    a.facts?.outage === b.facts?.outage
  );
}

/** The cause itself says that a workload had one replica, and its note that an autoscaler was at its limit. The remedy names a runbook. */
function reasonText({ chain, cause }: Diagnosis): string {
  const isKnown = (root: Root): boolean =>
    root.kind === "maxReplicas" ||
    (root.kind === "oneReplica" && (cause.kind === "allReplicasLost" || cause.kind === "partition")) ||
    (root.kind === "needsRunbook" && chain.length === 1);
  const text = chainText(chain.filter((root) => !isKnown(root)));
  return text === "" ? "" : `reason: ${text}`;
}

/** Returns the text of the field's place, or "" if it is in no manifest. */
export function locationText(field: BlamedField | undefined, lines: ObjectLines, cluster?: string): string {
  if (field === undefined) return "";
  const { setting } = field;
  const inCluster = cluster === undefined ? undefined : lines[clusterObjectKey(cluster, field.object)];
  const object = placeOfSetting(setting) ? (inCluster ?? lines[field.object]) : lines[storeKey(field.object)];
  const line = object?.lines[setting];
  if (object === undefined || line === undefined) return "";
  return sourcePlaceText({
    file: object.files?.[setting] ?? object.file,
    line,
    value: object.values?.[setting],
  });
}

/** For example `web.yaml:7`, or for a chart `values.yaml:3, value replicaCount`. */
export function sourcePlaceText(place: { file: string; line: number; value?: string | undefined }): string {
  return `${place.file}:${place.line}${place.value === undefined ? "" : `, value ${place.value}`}`;
}

function sentencesOf(clauses: readonly string[]): string {
  return clauses.flatMap((text) => (text === "" ? [] : `${capitalised(text)}.`)).join(" ");
}

function mainRow(rows: readonly RunRow[]): RunRow {
  return present(mainCause(rows), "a group has a row");
}

/** For example `a`, or `a (300 failed requests) and b (120)`. */
function detailsText(rows: readonly RunRow[]): string {
  const groups = largestFirst(rows, ({ detail }) => detail);
  return listText(
    groups.map((group, index) => {
      const count = `${amountText(failedIn(group), "requests")}${index === 0 ? " failed requests" : ""}`;
      return `${group[0]?.detail}${groups.length === 1 ? "" : ` (${count})`}`;
    }),
  );
}

type Period = Pick<CauseRow, "fromUs" | "untilUs" | "ongoing">;

/**
 * Returns the disjoint periods in which the rows' requests failed, in order. The smallest rows are left out,
 * so that a trickle of failures does not hide when the harm began.
 */
function periodsOf(rows: readonly CauseRow[]): Period[] {
  let remaining = PERIODS_FRACTION * failedIn(rows);
  const kept = rows
    .toSorted((a, b) => b.failedRequests - a.failedRequests)
    .filter(({ failedRequests }) => {
      const isNeeded = remaining > 0;
      remaining -= failedRequests;
      return isNeeded;
    });
  const periods: Period[] = [];
  for (const row of kept.sort((a, b) => a.fromUs - b.fromUs)) {
    const last = periods.at(-1);
    if (last === undefined || row.fromUs > last.untilUs + SECOND) periods.push(row);
    else if (row.untilUs > last.untilUs) periods[periods.length - 1] = { ...row, fromUs: last.fromUs };
  }
  return periods;
}

function extentOf(periods: readonly Period[]): { fromUs: Micros; untilUs: Micros; durationUs: Micros } {
  return {
    fromUs: periods[0]?.fromUs ?? 0,
    untilUs: periods.at(-1)?.untilUs ?? 0,
    durationUs: periods.reduce((sum, { fromUs, untilUs }) => sum + untilUs - fromUs, 0),
  };
}

function extentTexts(periods: readonly Period[]): { from: string; until: string; length: string } {
  const { fromUs, untilUs, durationUs } = extentOf(periods);
  const until = periods.at(-1)?.ongoing === true ? "the end of the run" : durationText(untilUs);
  return { from: durationText(fromUs), until, length: durationText(durationUs) };
}

function whenText(periods: readonly Period[]): string {
  const { from, until, length } = extentTexts(periods);
  if (periods.length > 1)
    return `in ${periods.length} periods between ${from} and ${until} (${length} in total)`;
  return from === until ? `at ${from} (${length})` : `from ${from} to ${until} (${length})`;
}
