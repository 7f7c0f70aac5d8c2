/** Opens the records of a drill or an incident, and reports the errors of all its files at once. */

import { MINUTE, type Micros } from "../base/units/time.ts";
import type { Model } from "../cluster/model/model.ts";
import { stopOrWarn, type Warn } from "../experiments/input/bad-input.ts";
import type { FileSource } from "../kube/read/files.ts";
import { Problems } from "../kube/read/problems.ts";
import { allExercises, knownFailure } from "../outages/exercises.ts";
import { lastTimeUs } from "./evidence/incident.ts";
import { checkSameCluster, type KnownCluster, knownCluster } from "./evidence/known-cluster.ts";
import { type Evidence, instantText, readEvents, readLaterSnapshot } from "./evidence/read.ts";
import { type FilledSheet, readSheet } from "./measured.ts";
import { type ClockTime, elapsedUs, instantOf, parseSheetTime } from "./sheet-times.ts";

/** The names are those of the flags. */
export interface RecordOptions {
  readonly failure?: string;
  readonly measured?: string;
  readonly encoding?: string;
  readonly clusterEvents?: string;
  readonly after?: string;
  readonly began?: string;
}

export interface Records {
  readonly failure: string | undefined;
  readonly sheet: FilledSheet | undefined;
  readonly evidence: readonly Evidence[];
  readonly known: KnownCluster;
  readonly began: ClockTime | undefined;
  /** Since 1970, if the beginning has a date and a zone. */
  readonly beganUs: Micros | undefined;
  /** It receives the errors of the sheet that only the simulated stages reveal. */
  readonly problems: Problems;
}

export function openRecords(options: RecordOptions, model: Model, from: FileSource, warn: Warn): Records {
  const { measured, clusterEvents, after } = options;
  const problems = new Problems();
  const known = knownCluster(model);
  const sheet = measured === undefined ? undefined : readSheet(measured, from, problems, options);
  const evidence = [
    ...(clusterEvents === undefined ? [] : [readEvents(clusterEvents, from, problems)]),
    ...(after === undefined ? [] : [readLaterSnapshot(after, from, problems)]),
  ];
  for (const one of evidence) checkSameCluster(one, known, problems);
  const typed = options.failure && knownFailure(options.failure, allExercises(model).all, model);
  const failure = typed ?? sheet?.failure;
  if (sheet?.failure !== undefined && sheet.failure !== failure)
    problems.addFileError(
      "--failure",
      `expected "${sheet.failure}", for which ${sheet.file} was written, got "${failure}"`,
    );
  const began =
    options.began === undefined ? sheet?.began : readBegan(options.began, sheet, evidence, problems);
  const beganUs = began && instantOf(began);
  for (const one of problems.hasErrors ? [] : evidence) {
    const lastUs = lastTimeUs(one);
    if (beganUs === undefined || lastUs === 0 || lastUs >= beganUs) continue;
    const message = `expected changes after the beginning at ${instantText(beganUs)}, but the last is at ${instantText(lastUs)}; check --began and its time zone`;
    // A failure can leave no trace in the cluster, which is no error if the sheet has the times.
    problems.add({
      file: one.file,
      path: "",
      message,
      severity: sheet ? "warning" : "error",
      warning: "otherCommand",
    });
  }
  stopOrWarn(problems, warn);
  return { failure, sheet, evidence, known, began, beganUs, problems };
}

/** All time zones differ by a multiple of this. */
const ZONE_STEP_US = 15 * MINUTE;

function readBegan(
  text: string,
  sheet: FilledSheet | undefined,
  evidence: readonly Evidence[],
  problems: Problems,
): ClockTime | undefined {
  const time = parseSheetTime(text);
  if (time?.kind !== "clock" || (evidence.length > 0 && instantOf(time) === undefined)) {
    const examples = "2027-03-01T22:15:00Z or 2027-03-01T23:15:00+01:00";
    problems.addFileError(
      "--began",
      `expected a time with its date and zone, such as ${examples}, got "${text}"`,
    );
    return undefined;
  }
  const apartUs = sheet?.began ? Math.abs(elapsedUs(sheet.began, time, 0)) % ZONE_STEP_US : 0;
  if (Math.min(apartUs, ZONE_STEP_US - apartUs) >= MINUTE)
    problems.addFileError("--began", `expected the same moment as in row 1 of ${sheet?.file}, got "${text}"`);
  return time;
}
