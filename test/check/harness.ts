/** Checks manifests in memory, in the test's own thread. */

import { present } from "../../src/base/assert.js";
import { createAssessor, type KnownResults } from "../../src/check/assess.js";
import { describeCluster } from "../../src/check/cluster.js";
import { groupsOf } from "../../src/check/groups.js";
import { readCheckInput } from "../../src/check/input.js";
import { jobsOf, type KnownShapes, type PendingJob } from "../../src/check/jobs.js";
import type { CheckAssessment, CheckInput, CheckSettings } from "../../src/check/types.js";
import { NO_FILES, withTexts } from "../../src/kube/read/texts.js";
import { manifestText } from "../../tools/generators/applications.js";

type Manifest = Record<string, unknown>;

export interface AssessOptions extends Partial<CheckSettings> {
  readonly exhaustive?: boolean;
}

/** Many tests check the same workloads. job-keys.slow.test.ts tests that jobs with equal keys are interchangeable. */
const sharedResults: KnownResults = new Map();

export function assessed(
  manifests: readonly Manifest[] | string,
  { exhaustive = false, ...own }: AssessOptions = {},
): Promise<CheckAssessment> {
  const known = exhaustive ? undefined : sharedResults;
  return createAssessor({ out: "out", runner: { workers: 0 }, exhaustive, known })(inputOf(manifests, own));
}

export function inputOf(
  manifests: readonly Manifest[] | string,
  own: Partial<CheckSettings> = {},
): CheckInput {
  const text = typeof manifests === "string" ? manifests : manifestText(manifests);
  const files = withTexts(NO_FILES, "", [{ path: "app.yaml", text }]);
  const settings = { cluster: {}, objectives: [], ...own };
  return readCheckInput(["app.yaml"], files, { name: "test", settings, warn: () => {} });
}

export function jobsFor(
  manifests: readonly Manifest[],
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

/** The seeds of a test. The nightly run asks for more, and for new ones. */
export function seeds(usualCount: number): string[] {
  const first = Number(process.env.SEATRIAL_SEED ?? 1);
  const length = Number(process.env.SEATRIAL_CHECK_SEEDS ?? usualCount);
  return Array.from({ length }, (_, index) => String(first + index));
}
