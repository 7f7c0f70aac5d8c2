/**
 * Finds the change that removes each risk. A change counts only if the same search finds no miss for that subject on the
 * changed files, and if no failure of a place then misses an objective that it met before.
 *
 * Sampling is the expensive part, so each attempt tries the next change of every subject at once. The search can still take
 * longer than the rest of a command, so only `--try-fixes` asks for it. Otherwise its first change is named, untested.
 */

import { groupedBy } from "../base/units/lists.js";
import { BadInput } from "../experiments/input/bad-input.js";
import { compileWith } from "../experiments/input/derived-scenario.js";
import type { OpenedScenario } from "../experiments/input/open-scenario.js";
import type { RiskFix } from "../outages/risks.js";
import type { VersionResults } from "../remedies/improvements/effects.js";
import { EditedFiles } from "../remedies/improvements/files.js";
import type { Change } from "../remedies/improvements/remedies/remedy.js";
import { type Proposed, proposalsFor } from "./proposals.js";
import { screenedSamples } from "./screened-samples.js";
import { type FamilySearch, type Finding, familiesToTry, runPass } from "./search.js";
import type { Trials } from "./trials.js";

const ATTEMPTS_MAX = 5;

interface Case {
  readonly of: string;
  /** The changes that have helped, and the findings that are left with them. */
  kept: readonly Change[];
  left: readonly Finding[];
  readonly tried: Set<string>;
}

export async function findFixes(
  subjects: readonly string[],
  findings: readonly Finding[],
  searches: readonly FamilySearch[],
  trials: Trials,
  opened: OpenedScenario,
): Promise<Map<string, RiskFix>> {
  const fixes = new Map<string, RiskFix>();
  if (subjects.length === 0) return fixes;
  const original = new EditedFiles(opened);
  const withChanges = (changes: readonly Change[]): EditedFiles =>
    original.with(changes.flatMap(({ edits }) => edits));
  const cases = subjects.map(
    (of): Case => ({ of, kept: [], left: blamedOn(of, findings), tried: new Set() }),
  );
  const allKept = (): Change[] => cases.flatMap(({ kept }) => kept);

  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
    const proposed = new Map<Case, Proposed>();
    const files = withChanges(allKept());
    for (const one of cases) {
      const next = await nextProposal(one, files, searches, trials);
      if (next !== undefined) proposed.set(one, next);
    }
    if (proposed.size === 0) break;
    const changed = withChanges([...allKept(), ...proposed.values()]);
    const found = await unlessInvalid(() =>
      searchAgain(changed.edited(), [...proposed.keys()], searches, trials),
    );
    if (found === undefined) continue;
    const helped = [...proposed].filter(
      ([{ of, left }, { mustSuffice }]) =>
        missCount(blamedOn(of, found)) < (mustSuffice ? 1 : missCount(left)),
    );
    if (helped.length === 0) continue;
    if (
      await isHarmful(
        withChanges([...allKept(), ...helped.map(([, change]) => change)]).edited(),
        searches,
        findings,
        cases.filter((one) => !helped.some(([own]) => own === one) || blamedOn(one.of, found).length > 0),
        trials,
      )
    )
      continue;
    for (const [one, change] of helped) {
      one.kept = [...one.kept, change];
      one.left = blamedOn(one.of, found);
    }
  }

  for (const { of, kept, left } of cases) {
    if (left.length > 0 && !(await helpsToSwitchBack(of, left, withChanges(allKept()).edited(), trials)))
      continue;
    fixes.set(of, fixOf([...kept, ...(left.length > 0 ? [SWITCH_BACK] : [])], original, true));
  }
  return fixes;
}

/** Returns the change that {@link findFixes} would try first for each subject. */
export async function suggestFixes(
  subjects: readonly string[],
  findings: readonly Finding[],
  trials: Pick<Trials, "credited">,
  opened: OpenedScenario,
): Promise<Map<string, RiskFix>> {
  const fixes = new Map<string, RiskFix>();
  if (subjects.length === 0) return fixes;
  const files = new EditedFiles(opened);
  for (const of of subjects) {
    const own = blamedOn(of, findings);
    const proposals = proposalsFor(of, own, files, trials);
    let first = await proposals.next();
    if (!first.done && first.value.mustSuffice && own[0] && gathersAfterOutage(own[0]))
      first = await proposals.next();
    if (!first.done) fixes.set(of, fixOf([first.value], files, false));
    else if (areAboutRoles(of, own)) fixes.set(of, fixOf([SWITCH_BACK], files, false));
  }
  return fixes;
}

const SWITCH_BACK: Change = {
  summary: "move the primary and its standbys back after each failover or upgrade",
  edits: [],
  caveats: [],
};

function fixOf(changes: readonly Change[], files: EditedFiles, simulated: boolean): RiskFix {
  return {
    changes: changes.map(({ summary }) => summary),
    edits: files.with(changes.flatMap(({ edits }) => edits)).fieldEdits(),
    caveats: [...new Set(changes.flatMap(({ caveats }) => caveats))],
    simulated,
  };
}

function blamedOn(of: string, findings: readonly Finding[]): Finding[] {
  return findings.filter(({ culprits }) => culprits.some((one) => one.of === of));
}

/** Which node misses depends on the sample, so the misses are counted by family. */
function missCount(findings: readonly Finding[]): number {
  const families = [...groupedBy(findings, ({ family }) => family).values()];
  return families.reduce(
    (sum, own) => sum + new Set(own.flatMap(({ misses }) => misses.map(({ objective }) => objective))).size,
    0,
  );
}

/** A change that leaves the placement as it is must first help on the placement that has failed. */
async function nextProposal(
  { of, left, tried }: Case,
  files: EditedFiles,
  searches: readonly FamilySearch[],
  trials: Trials,
): Promise<Proposed | undefined> {
  const [first] = left;
  if (first === undefined) return undefined;
  for await (const proposal of proposalsFor(of, left, files, trials)) {
    const key = JSON.stringify(proposal.edits);
    if (tried.has(key)) continue;
    tried.add(key);
    if (proposal.movesPods) return proposal;
    const [result] =
      (await unlessInvalid(() => trials.run(files.with(proposal.edits).edited(), [first]))) ?? [];
    if (result === undefined || result.misses.length >= first.misses.length) continue;
    if (!(await addsOutage(files.with(proposal.edits).edited(), searches, trials))) return proposal;
  }
  return undefined;
}

/** Whether a Service no longer recovers from the loss of some place. That counts even without an objective. */
async function addsOutage(
  files: OpenedScenario,
  searches: readonly FamilySearch[],
  trials: Trials,
): Promise<boolean> {
  for (const { family } of searches) {
    if (family.isInterchangeable || family.cutOff.length > 0) continue;
    const failure = family.aimedAt("");
    const stopped = (all: readonly VersionResults[]): string[] =>
      all
        .flatMap(({ table }) => table.failures)
        .flatMap(({ rows }) => rows)
        .flatMap(({ of, rto, wasDown }) => (wasDown || (rto && rto.course !== "recovers") ? of : []));
    const before = stopped((await trials.baseline(failure.own)).results);
    const after = stopped((await trials.run(files, [{ failure }])).map(({ results }) => results));
    if (after.some((of) => !before.includes(of))) return true;
  }
  return false;
}

async function searchAgain(
  files: OpenedScenario,
  cases: readonly Case[],
  searches: readonly FamilySearch[],
  trials: Trials,
): Promise<Finding[] | undefined> {
  const { compiled } = compileWith(files, {}, trials.original.compiled.model.horizonUs);
  const families = await familiesToTry(
    searches.map(({ family }) => family),
    trials,
    true,
  );
  const screened = trials.isUnoptimised ? undefined : { inNewCluster: families, afterHistory: families };
  const { own, samples, screening } = await screenedSamples(
    { ...trials.original, compiled },
    trials,
    1,
    screened,
  );
  const again = searches.map((one) => one.restarted(screening));
  for (const search of again)
    search.offer([...own, ...samples], (suspect) => cases.some(({ of }) => of === suspect.of));
  const found = await runPass(again, trials, files, true);
  return again.some((search) => search.untried().length > 0) ? undefined : found;
}

/**
 * Whether pods stay Pending without a failure, or a failure misses an objective in a new cluster. The misses of the
 * `unsolved` risks do not count, because a new cluster can have their placements.
 */
async function isHarmful(
  files: OpenedScenario,
  searches: readonly FamilySearch[],
  findings: readonly Finding[],
  unsolved: readonly Case[],
  trials: Trials,
): Promise<boolean> {
  const failures = [];
  for (const { family } of searches) {
    const failure = family.isInterchangeable
      ? findings.find((one) => one.family === family)?.failure
      : family.aimedAt("");
    if (failure !== undefined && (await trials.baseline(failure.own)).isOpen) failures.push({ failure });
  }
  const excused = new Set(
    unsolved
      .flatMap(({ left }) => left)
      .flatMap(({ placement, misses }) =>
        placement.history === "new" ? misses.map((one) => JSON.stringify(one)) : [],
      ),
  );
  const podsMin = Math.min(...findings.map(({ pods }) => pods.length));
  const results = await trials.run(files, failures);
  return results.some(
    ({ misses, pods }) => pods.length < podsMin || misses.some((one) => !excused.has(JSON.stringify(one))),
  );
}

/** Simulates the same pods with the roles that a new cluster gives them. */
async function helpsToSwitchBack(
  of: string,
  left: readonly Finding[],
  files: OpenedScenario,
  trials: Trials,
): Promise<boolean> {
  if (!areAboutRoles(of, left)) return false;
  const restored = left.map(({ failure, placement }) => ({
    failure,
    placement: { ...placement, clusters: placement.clusters.map((one) => ({ ...one, roles: [] })) },
  }));
  return (await trials.run(files, restored)).every(({ misses }) => misses.length === 0);
}

function areAboutRoles(of: string, findings: readonly Finding[]): boolean {
  return findings.every(
    ({ placement, culprits }) =>
      placement.history !== "new" &&
      culprits.some((one) => one.of === of && ["primary", "standby", "syncCopies"].includes(one.kind)),
  );
}

async function unlessInvalid<Result>(work: () => Promise<Result>): Promise<Result | undefined> {
  try {
    return await work();
  } catch (error) {
    if (error instanceof BadInput) return undefined;
    throw error;
  }
}

/** With `nodeTaintsPolicy: Honor`, an outage leaves the pods in the remaining zones. If that is one zone, it is the risk itself. */
function gathersAfterOutage({ placement, results }: Finding): boolean {
  const zones = new Set(results.model.topology.nodes.map(({ centre }) => centre));
  return placement.history === "centreLoss" || zones.size < 3;
}
