/**
 * Runs the searches for fixes side by side. Findings that concern the same objects form a lane, in which they are fixed
 * one after another. Each round simulates the next candidate of every lane in one assessment.
 */
import type { Finding } from "../../base/check/result.ts";
import { isDeepEqual } from "../../base/units/plain-data.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import { applyEdits, changesPods, type Edit } from "../../remedies/manifests/edits.ts";
import { Manifests } from "../../remedies/manifests/targets.ts";
import type { Change } from "../../remedies/workloads/candidates.ts";
import type { SlowStart } from "../trials/types.ts";
import type { Assess, CheckAssessment, CheckInput } from "../types.ts";
import type { FixResult, Search, State } from "./search.ts";
import { needsUser, workloadsThatNodesMayHelp } from "./treatments.ts";

/** The input with some changes applied, and all its findings. */
export interface AssessedState extends State {
  readonly assessment: CheckAssessment;
}

export interface EvaluateOptions {
  readonly spareNodesPerZone?: number;
  /** The only workloads whose findings are needed. A snapshot is then reduced to an excerpt. */
  readonly focus?: ReadonlySet<string> | undefined;
}

export type Evaluate = (changes: readonly Change[], options?: EvaluateOptions) => Promise<AssessedState>;

export interface Lane {
  readonly findings: readonly Finding[];
  /** Whether a finding, old or new, concerns the lane's workloads. */
  readonly owns: (finding: Finding) => boolean;
}

export function evaluator(input: CheckInput, original: CheckAssessment, assess: Assess): Evaluate {
  // The last round of a search often has exactly the changes that are then checked together.
  let last: AssessedState | undefined;
  return async (changes, { spareNodesPerZone = 0, focus } = {}) => {
    const isPlain = spareNodesPerZone === 0 && focus === undefined;
    if (isPlain && last && isDeepEqual(last.changes, changes)) return { ...last, changes };
    const documents = applyEdits(input.documents, editsOf(changes));
    const slowStarts = slowStartsOf(original.findings).filter(({ of }) =>
      changes.some((one) => one.workload === of),
    );
    const settings = { ...input.settings, slowStarts, ...(spareNodesPerZone > 0 && { spareNodesPerZone }) };
    const rescheduled = new Set(
      changes.flatMap(({ edits, workload }) => (edits.some(changesPods) ? workload : [])),
    );
    const isOriginal = isPlain && changes.length === 0;
    const assessment = isOriginal
      ? original
      : await assess({ ...input, documents, settings }, [...rescheduled], focus);
    let manifests: Manifests | undefined;
    const read = (): Manifests => {
      manifests ??= new Manifests(documents, assessment.facts);
      return manifests;
    };
    const reachable = [
      ...changes.map(({ workload }) => workload),
      ...(spareNodesPerZone > 0 ? workloadsThatNodesMayHelp(original.findings) : []),
    ];
    const findings = withoutChance(original, assessment, new Set(reachable)).filter((one) => !needsUser(one));
    const evaluation = { changes, assessment, findings, manifests: read };
    if (isPlain) last = evaluation;
    return evaluation;
  };
}

/** A fix must be simulated under the condition of its finding. An exit at once is what every trial assumes anyway. */
function slowStartsOf(findings: readonly Finding[]): SlowStart[] {
  return findings
    .flatMap((finding) => [finding, ...finding.otherTrials])
    .flatMap(({ trial: { kind }, condition }) =>
      condition?.timing === "listen" ? [{ of: condition.of, kind, seconds: condition.simulatedSeconds }] : [],
    );
}

/**
 * Returns the findings after a change, except that the workloads which it cannot have affected keep their original
 * ones. In a snapshot, any change alters the random numbers of all pods, and how far an upgrade gets before a drain
 * blocks it. Other findings then come, go and grow, and the search would blame the change for that.
 */
function withoutChance(
  original: CheckAssessment,
  after: CheckAssessment,
  changed: ReadonlySet<string>,
): readonly Finding[] {
  if (after.snapshotPods === 0 || after === original) return after.findings;
  const related = after.relatedTo(changed);
  const canChange = ({ id, workloads }: Finding): boolean =>
    original.sharedCauses.has(id) || after.sharedCauses.has(id) || workloads.some((one) => related.has(one));
  return [...after.findings.filter(canChange), ...original.findings.filter((one) => !canChange(one))];
}

export function editsOf(changes: readonly Change[]): Edit[] {
  return changes.flatMap(({ edits }) => edits);
}

/** Groups the findings that share a workload, or an object that a remedy may edit. */
export function lanesOf(findings: readonly Finding[], manifests: Manifests): Lane[] {
  const groups = new Map<string, Set<Finding>>();
  const keysOf = new Map(findings.map((finding) => [finding, sharedKeys(finding, manifests)]));
  for (const [finding, keys] of keysOf) {
    const merged = new Set([finding, ...keys.flatMap((key) => [...(groups.get(key) ?? [])])]);
    for (const member of merged) for (const key of keysOf.get(member) ?? []) groups.set(key, merged);
  }
  const rank = new Map(findings.map((finding, index) => [finding, index]));
  return [...new Set(groups.values())].map((group) => {
    const workloads = new Set([...group].flatMap((finding) => finding.workloads));
    return {
      findings: [...group].sort((a, b) => (rank.get(a) ?? 0) - (rank.get(b) ?? 0)),
      owns: (finding) => finding.workloads.some((workload) => workloads.has(workload)),
    };
  });
}

function sharedKeys({ workloads, object }: Finding, manifests: Manifests): string[] {
  const ofWorkloads = workloads.flatMap((workload) => {
    const target = manifests.target(workload);
    // A new budget is named after its workload, so workloads of different kinds with one name share a lane.
    return target === undefined
      ? [workload]
      : [target.name, target.source?.key ?? workload, ...target.budgets.map(subjectOf)];
  });
  return object === undefined || workloads.length === 0 ? ofWorkloads : [...ofWorkloads, object];
}

/** A smaller snapshot is always simulated whole, because an excerpt would save little. */
const EXCERPT_PODS_MIN = 150;

export function usesExcerpts({ assessment }: AssessedState): boolean {
  return assessment.snapshotPods >= EXCERPT_PODS_MIN;
}

/**
 * Returns the workloads of each lane whose findings an excerpt also has. The findings of the other lanes depend on
 * pods outside the excerpt, so that there any candidate would seem to remove them.
 */
export async function focusOfLanes(
  lanes: readonly Lane[],
  original: AssessedState,
  evaluate: Evaluate,
): Promise<Map<Lane, string[]>> {
  if (!usesExcerpts(original) || lanes.length === 0) return new Map();
  const all = new Map(lanes.map((lane) => [lane, lane.findings.flatMap(({ workloads }) => workloads)]));
  const { findings } = await evaluate([], { focus: new Set([...all.values()].flat()) });
  const repeated = new Set(findings.map(({ id }) => id));
  return new Map([...all].filter(([lane]) => lane.findings.every(({ id }) => repeated.has(id))));
}

export interface LaneSearch {
  readonly owns: Lane["owns"];
  readonly search: Search<FixResult>;
  /** Set if an excerpt with these workloads suffices to try the lane's candidates. */
  readonly focus?: readonly string[] | undefined;
}

/** `onRound` gets the number of searches that have finished. */
export async function runSearches(
  lanes: readonly LaneSearch[],
  evaluate: Evaluate,
  onRound?: (finished: number) => void,
): Promise<FixResult[]> {
  const running = lanes.map((lane) => ({ ...lane, step: lane.search.next() }));
  for (;;) {
    const results = running.flatMap(({ step }) => (step.done ? [step.value] : []));
    onRound?.(results.length);
    if (results.length === running.length) return results;
    const open = running.filter(({ step }) => !step.done);
    const { findings, manifests } = await evaluate(
      running.flatMap(({ step }) => (step.done ? step.value.state.changes : step.value)),
      open.every(({ focus }) => focus) ? { focus: new Set(open.flatMap(({ focus }) => focus ?? [])) } : {},
    );
    for (const lane of running) {
      if (lane.step.done) continue;
      lane.step = lane.search.next({
        changes: lane.step.value,
        findings: findings.filter(lane.owns),
        manifests,
      });
    }
  }
}
