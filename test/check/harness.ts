/** Checks manifests in memory, in the test's own thread. */

import { expect } from "vitest";
import { present } from "../../src/base/assert.ts";
import type { Assumption } from "../../src/base/assumption.ts";
import { createAssessor, type KnownResults } from "../../src/check/assess.ts";
import { type CheckOutput, runCheck } from "../../src/check/check.ts";
import { describeCluster } from "../../src/check/cluster.ts";
import { groupsOf } from "../../src/check/groups.ts";
import { readCheckInput } from "../../src/check/input.ts";
import { jobsOf, type KnownShapes, type PendingJob } from "../../src/check/jobs.ts";
import { runTrials } from "../../src/check/trials/run-trials.ts";
import type { TrialResults } from "../../src/check/trials/types.ts";
import type { CheckAssessment, CheckInput, CheckSettings } from "../../src/check/types.ts";
import { NO_FILES, withTexts } from "../../src/kube/read/texts.ts";
import { manifestText } from "../../tools/generators/applications.ts";

type Manifest = Record<string, unknown>;

export interface AssessOptions extends Partial<CheckSettings> {
  readonly exhaustive?: boolean;
}

/** Many tests check the same workloads. job-keys.slow.test.ts tests that jobs with equal keys are interchangeable. */
export const sharedResults: KnownResults = new Map();

const OPTIONS = { out: "out", runner: { workers: 0 }, known: sharedResults };

export const assess = createAssessor(OPTIONS);

export function assessed(
  manifests: readonly Manifest[] | string,
  { exhaustive = false, ...settings }: AssessOptions = {},
): Promise<CheckAssessment> {
  const input = inputOf(manifests, settings);
  return exhaustive ? createAssessor({ ...OPTIONS, exhaustive, known: undefined })(input) : assess(input);
}

/** The parts of a job, as `runTrials` numbers them. The trials of long-lived connections run with the rollouts. */
const PARTS = { drains: 0, rollouts: 1 };
const resultsOfParts = new Map<string, TrialResults>();

/** Runs only one kind of trial on the best placement, for a test that reads only the findings of that kind. */
export function assessedIn(
  kind: keyof typeof PARTS,
  manifests: readonly Manifest[] | string,
  settings: Partial<CheckSettings> = {},
): Promise<CheckAssessment> {
  const known: KnownResults = new Map();
  for (const { key, job } of jobsFor(manifests, settings)) {
    // With that many parts, each kind of trial and each zone has a part of its own.
    const results =
      resultsOfParts.get(kind + key) ?? runTrials({ ...job(), parts: Number.MAX_SAFE_INTEGER }, PARTS[kind]);
    resultsOfParts.set(kind + key, results);
    known.set(key, [results]);
  }
  return createAssessor({ ...OPTIONS, known })(inputOf(manifests, settings));
}

/** Also searches for fixes, which takes several further assessments. */
export function checkedWithFixes(input: CheckInput): Promise<CheckOutput> {
  return runCheck(input, OPTIONS);
}

export function inputOf(
  manifests: readonly Manifest[] | string,
  stated: Partial<CheckSettings> = {},
): CheckInput {
  const text = typeof manifests === "string" ? manifests : manifestText(manifests);
  const files = withTexts(NO_FILES, "", [{ path: "app.yaml", text }]);
  const settings = { cluster: {}, objectives: [], ...stated };
  return readCheckInput(["app.yaml"], files, { name: "test", settings, warn: () => {} });
}

export function jobsFor(
  manifests: readonly Manifest[] | string,
  settings: Partial<CheckSettings> = {},
  shapes?: KnownShapes,
): PendingJob[] {
  const cluster = describeCluster(inputOf(manifests, settings), []);
  return jobsOf(cluster, groupsOf(cluster.model).groups, false, undefined, shapes);
}

export const jobFor = (manifests: readonly Manifest[], settings: Partial<CheckSettings> = {}): PendingJob =>
  present(jobsFor(manifests, settings)[0], "the manifests have a workload");

/** Returns `SEVERITY ID` for each finding, sorted. */
export function verdicts({ findings }: CheckAssessment): string[] {
  return findings.map(({ severity, id }) => `${severity} ${id}`).sort();
}

/** Expects exactly one assumption that matches `term`, and records its wording. */
export function expectAssumed(assumptions: readonly Pick<Assumption, "text">[], term: string | RegExp): void {
  const texts = assumptions.map(({ text }) => text).filter((text) => text.match(term));
  expect(texts).toHaveLength(1);
  expect(texts[0]).toMatchSnapshot();
}

/** The seeds of a test. The nightly run asks for more, and for new ones. */
export function seeds(usualCount: number): string[] {
  const first = Number(process.env.SEATRIAL_SEED ?? 1);
  const length = Number(process.env.SEATRIAL_CHECK_SEEDS ?? usualCount);
  return Array.from({ length }, (_, index) => String(first + index));
}

/** Chooses the size of a generated input. It is the larger one if SEATRIAL_CHECK_SEEDS is set, as in the nightly run. */
export function sized<Size>(usual: Size, larger: Size): Size {
  return process.env.SEATRIAL_CHECK_SEEDS === undefined ? usual : larger;
}
