/**
 * Searches for the smallest change that removes each of a set of related findings.
 *
 * The search is a generator: it yields the changes that it wants simulated, and is resumed with the result. The caller
 * can therefore run many searches side by side, and answer all of them with one assessment.
 */

import { type Finding, SEVERITIES } from "../../base/check/result.ts";
import { isClearlyLower } from "../../experiments/statistics/clearly-better.ts";
import type { Manifests } from "../../remedies/manifests/targets.ts";
import { mayWrite } from "../../remedies/safety.ts";
import {
  type Change,
  questionsOf,
  type RemedyCombination,
  stepsOf,
} from "../../remedies/workloads/candidates.ts";
import type { ClusterTraits } from "../../remedies/workloads/remedy.ts";
import { ruleOf } from "../rules/list.ts";
import { worsening } from "../worsening.ts";
import { treatmentOf } from "./treatments.ts";

/**
 * How often a change may be extended to remove a finding that it brings itself. A second replica can need a stricter
 * spread, a budget, a probe and a hook.
 */
const EXTENSIONS_MAX = 4;
/** Extensions branch, so the search for one finding stops extending after this many simulations. */
const SIMULATIONS_MAX = 24;

export interface SearchOptions {
  readonly cluster: ClusterTraits;
  /** If false, a change with a question is not tried. */
  readonly triesUnsafe: boolean;
}

/** The input with some changes applied, and the findings that the search is responsible for. */
export interface State {
  readonly changes: readonly Change[];
  readonly findings: readonly Finding[];
  readonly manifests: () => Manifests;
}

export type Search<Result> = Generator<readonly Change[], Result, State>;

/** A change that was simulated, and the finding as it remains after it. */
export interface Mitigation {
  readonly changes: readonly Change[];
  readonly remaining: Finding | undefined;
}

export interface Solution {
  readonly before: State;
  readonly after: State;
  readonly alternative?: Mitigation | undefined;
  /** For a mitigation: the change that would have removed the finding. */
  readonly rejected?: Rejection | undefined;
}

export function changesOf({ before, after }: Solution): Change[] {
  return after.changes.slice(before.changes.length);
}

/** A change that removed a finding, with the finding that it caused or made worse. */
export interface Rejection {
  readonly changes: readonly Change[];
  readonly harm: Finding;
  /** That finding before the change, unless it is new. */
  readonly earlier?: Finding | undefined;
}

/** What the search learned about a finding that it could not fix. */
export interface Failure {
  readonly obstacles: Set<string>;
  /** The candidates that left the finding in place. */
  readonly ineffective: (readonly Change[])[];
  readonly harmful: Rejection[];
  advice?: Mitigation;
  /** True if a change was not tried because it is unsafe. */
  hasUnsafeLeft?: boolean;
}

export interface FixResult {
  readonly state: State;
  /** By the finding's id. Findings that one change removes have the same solution. */
  readonly solutions: ReadonlyMap<string, Solution>;
  readonly failures: ReadonlyMap<string, Failure>;
}

/** Fixes the findings in their order. Each fix builds on the earlier ones, so that their edits are compatible. */
export function* fixInTurn(
  start: State,
  wanted: readonly Finding[],
  options: SearchOptions,
): Search<FixResult> {
  const solutions = new Map<string, Solution>();
  const failures = new Map<string, Failure>();
  const triedOn = new Map<string, State>();
  let state = start;
  // A finding without a fix is tried again after other fixes, which may have removed what stood in its way.
  const isOpen = ({ id }: Finding): boolean =>
    !solutions.has(id) && triedOn.get(id) !== state && findingIn(state, id) !== undefined;
  const nextOpen = (): Finding | undefined =>
    wanted.find((one) => isOpen(one) && !triedOn.has(one.id)) ?? wanted.find(isOpen);
  for (let next = nextOpen(); next !== undefined; next = nextOpen()) {
    const failure = noFailure();
    triedOn.set(next.id, state);
    const solution = yield* fixOne(state, findingIn(state, next.id) ?? next, options, failure);
    if (solution === undefined) {
      failures.set(next.id, failure);
      continue;
    }
    solutions.set(next.id, solution);
    for (const { id } of wanted) {
      const isRemoved = findingIn(state, id) !== undefined && findingIn(solution.after, id) === undefined;
      if (isRemoved && !solutions.has(id)) solutions.set(id, { before: state, after: solution.after });
    }
    state = solution.after;
  }
  return { state, solutions, failures };
}

export function noFailure(): Failure {
  return { obstacles: new Set(), ineffective: [], harmful: [] };
}

/** Returns the findings that are new or worse. */
export function regressions(before: readonly Finding[], after: readonly Finding[]): Finding[] {
  const earlier = new Map(before.map((finding) => [finding.id, finding]));
  return after.filter((finding) => {
    const old = earlier.get(finding.id);
    // A change replaces the pods, and it is chance whether the new ones land on spot nodes.
    if (finding.trial.kind === "spotInterruption") return false;
    if (ruleOf(finding).isCausedByClients) return false;
    if (old === undefined) return true;
    if (worsening(old, finding) === undefined) return false;
    // A trial is blamed on one cause only. Its harm moves to this finding if a fix removes another cause.
    const related = before.filter(
      (other) =>
        !ruleOf(other).isCausedByClients && other.workloads.some((one) => old.workloads.includes(one)),
    );
    const otherTrials = [old, ...related].flatMap((one) => [one, ...one.otherTrials]);
    // The remedy for a stuck rollout asks the owner about the outage that it then needs.
    const wasStuck =
      ruleOf(finding).needsOutageToRollOut &&
      related.some((one) => ruleOf(one).isStall && one.trial.kind === "rollout");
    const compared = finding.otherTrials.filter(
      ({ trial, figures }) => !(wasStuck && trial.kind === "rollout" && !figures.untilRepair),
    );
    return worsening({ ...old, otherTrials }, { ...finding, otherTrials: compared }) !== undefined;
  });
}

/**
 * Returns the regressions that rule a change out. An informational finding does not, if it is what remains of a more
 * severe one: a rollout that drops a few requests is better than one that takes the Service down. Nor does an outage
 * that needs a slow start, if it replaces one that is certain.
 */
export function seriousRegressions(before: readonly Finding[], after: readonly Finding[]): Finding[] {
  const remaining = new Set(after.map(({ id }) => id));
  const removed = before.filter(({ id, severity }) => severity !== "info" && !remaining.has(id));
  const isRemainder = (finding: Finding): boolean =>
    finding.severity === "info" &&
    removed.some(
      (old) =>
        old.workloads[0] === finding.workloads[0] &&
        old.trial.kind === finding.trial.kind &&
        finding.figures.failedRequests < old.figures.failedRequests,
    );
  const isLessCertain = ({ condition, workloads }: Finding): boolean =>
    condition?.timing === "listen" &&
    removed.some((old) => old.workloads[0] === workloads[0] && !old.condition && old.figures.downSeconds > 0);
  return regressions(before, after).filter((finding) => !isRemainder(finding) && !isLessCertain(finding));
}

/** Whether a finding is gone, less severe, or does clearly less harm. */
export function isMitigated(before: Finding, after: Finding | undefined): boolean {
  if (after === undefined) return true;
  if (SEVERITIES.indexOf(after.severity) > SEVERITIES.indexOf(before.severity)) return true;
  if (after.figures.untilRepair || after.figures.neverEnds) return false;
  const measure = before.figures.downSeconds > 0 ? "downSeconds" : "failedRequests";
  return isClearlyLower(after.figures[measure], before.figures[measure]);
}

function* fixOne(
  before: State,
  finding: Finding,
  options: SearchOptions,
  failure: Failure,
): Search<Solution | undefined> {
  const resolved = yield* resolve(before, before, finding, {
    options,
    failure,
    extensions: EXTENSIONS_MAX,
    tried: new Set(),
  });
  // A change that removes the finding is the better answer, even if its owner must confirm it.
  if (resolved === undefined && failure.hasUnsafeLeft) return undefined;
  const { mitigation, offersAlternative } = treatmentOf(finding);
  const isWanted = mitigation !== undefined && (resolved === undefined || offersAlternative);
  const [changes] = isWanted ? changesFor([mitigation], before, finding, options, noFailure()) : [];
  if (changes === undefined) return resolved && { before, after: resolved };
  if (resolved === undefined && isPostponed(changes, options, failure)) return undefined;
  const after = yield [...before.changes, ...changes];
  const remaining = findingIn(after, finding.id);
  const helps = isMitigated(finding, remaining) && regressions(before.findings, after.findings).length === 0;
  const alternative = helps ? { changes, remaining } : undefined;
  if (resolved !== undefined) return { before, after: resolved, alternative };
  if (alternative === undefined) return undefined;
  if (!changes.some(({ isAdvice }) => isAdvice)) return { before, after, rejected: failure.harmful[0] };
  failure.advice = alternative;
  return undefined;
}

/** Whether the changes must wait for a search that tries unsafe ones. If so, `failure` records it. */
function isPostponed(changes: readonly Change[], { triesUnsafe }: SearchOptions, failure: Failure): boolean {
  if (changes.some(({ isAdvice }) => isAdvice) || mayWrite(questionsOf(changes), "files", triesUnsafe))
    return false;
  failure.hasUnsafeLeft = true;
  return true;
}

interface Attempt {
  readonly options: SearchOptions;
  readonly failure: Failure;
  readonly extensions: number;
  /** The sets of edits that have been simulated for the finding. */
  readonly tried: Set<string>;
}

/** Returns a state that builds on `from`, lacks the finding, and has nothing that is worse than in `reference`. */
function* resolve(
  reference: State,
  from: State,
  finding: Finding,
  attempt: Attempt,
): Search<State | undefined> {
  const { options, failure, extensions, tried } = attempt;
  for (const candidate of treatmentOf(finding).candidates) {
    for (const changes of changesFor(candidate, from, finding, options, failure)) {
      const identity = JSON.stringify(
        [...from.changes.slice(reference.changes.length), ...changes].map(({ edits }) => edits),
      );
      if (tried.has(identity) || changes.some(({ isAdvice }) => isAdvice)) continue;
      if (isPostponed(changes, options, failure)) continue;
      tried.add(identity);
      const state = yield [...from.changes, ...changes];
      if (findingIn(state, finding.id) !== undefined) {
        failure.ineffective.push(changes);
        continue;
      }
      const harms = regressions(reference.findings, state.findings);
      // If one of them has no remedy, it is useless to remove the others.
      const harm = harms.find((one) => treatmentOf(one).candidates.length === 0) ?? harms[0];
      if (harm === undefined) return state;
      const inner = { ...attempt, failure: noFailure(), extensions: extensions - 1 };
      const mayExtend = extensions > 0 && tried.size < SIMULATIONS_MAX;
      const extended = mayExtend ? yield* resolve(reference, state, harm, inner) : undefined;
      if (extended !== undefined && findingIn(extended, finding.id) === undefined) return extended;
      if (seriousRegressions(reference.findings, state.findings).length === 0) return state;
      if (inner.failure.hasUnsafeLeft) failure.hasUnsafeLeft = true;
      const obstacle = inner.failure.harmful[0]?.harm ?? harm;
      failure.harmful.push({ changes, harm: obstacle, earlier: findingIn(reference, obstacle.id) });
    }
  }
  return undefined;
}

/** Returns the ways to apply a candidate to the finding's workloads. */
function changesFor(
  candidate: RemedyCombination,
  state: State,
  finding: Finding,
  { cluster }: SearchOptions,
  { obstacles }: Failure,
): Change[][] {
  const { changes: scope } = treatmentOf(finding);
  const workloads = scope === "affected" ? state.manifests().backendsOf(finding.affected) : finding.workloads;
  const perWorkload = workloads.flatMap((workload) => {
    const target = state.manifests().target(workload);
    if (target === undefined) return [];
    if (scope === "operator" && target.workload.kind !== "Deployment") return [];
    const steps = stepsOf(candidate, target, cluster);
    if ("obstacle" in steps) obstacles.add(steps.obstacle);
    return "obstacle" in steps || steps.length === 0 ? [] : [steps];
  });
  if (perWorkload.length <= 1) return perWorkload;
  const together = withSingleCreations(perWorkload.flat());
  return scope === "affected" ? [together] : [...perWorkload.slice(0, 1), together];
}

/** Several workloads can ask for the same new object, such as a PriorityClass. */
function withSingleCreations(changes: readonly Change[]): Change[] {
  const created = new Set<string>();
  return changes.map((change) => {
    const edits = change.edits.filter(({ op, object }) => op !== "create" || !created.has(object));
    for (const { op, object } of edits) if (op === "create") created.add(object);
    return { ...change, edits };
  });
}

function findingIn({ findings }: State, id: string): Finding | undefined {
  return findings.find((finding) => finding.id === id);
}
