/**
 * Some changes cannot be written, for example because a chart has no value for them. The others have been simulated
 * only together with those, so they are simulated again by themselves, and kept only if they still help.
 */
import type { Finding, Fix } from "../../base/check/result.ts";
import type { Change } from "../../remedies/workloads/candidates.ts";
import { worsening } from "../worsening.ts";
import { describeFix, summaryOf } from "./describe.ts";
import type { AssessedState, Evaluate } from "./rounds.ts";
import { changesOf, isMitigated, seriousRegressions } from "./search.ts";
import type { Stage } from "./stages.ts";

/** For each change that cannot be written, why not and where to make it instead, in full sentences if known. */
export type Obstacles = ReadonlyMap<Change, string>;

/** For a change that is written in another form, that form. */
export type Revisions = ReadonlyMap<Change, Change>;

export interface WritableFixes {
  /** A fix has only its writable changes. If none of them helps, it stays whole, and has an `obstacle`. */
  readonly findings: readonly Finding[];
  /** The changes to write. */
  readonly kept: ReadonlySet<Change>;
}

const NEEDS_OTHERS = "It helps only together with another fix, which --fix cannot apply.";

export async function writableFixes(
  findings: readonly Finding[],
  stages: readonly Stage[],
  evaluate: Evaluate,
  obstacles: Obstacles,
  revised: Revisions = new Map(),
): Promise<WritableFixes> {
  const all = stages.flatMap(({ fixed }) => fixed.changes);
  const kept = new Set(all.filter((change) => !obstacles.has(change)));
  const written = (changes: readonly Change[]): Change[] =>
    changes.flatMap((change) => (kept.has(change) ? (revised.get(change) ?? change) : []));
  if (all.every((change) => written([change])[0] === change)) return { findings, kept };
  const fixes = new Map<string, Fix>();
  const earlier: Change[] = [];
  for (const stage of stages) {
    const solved = findings.flatMap((finding) => {
      const solution = stage.solutions.get(finding.id);
      return solution === undefined ? [] : [{ finding, solution, changes: changesOf(solution) }];
    });
    const original = stages[0]?.start.findings ?? [];
    const keptChanges = (): Change[] => stage.fixed.changes.filter((change) => kept.has(change));
    let after: AssessedState;
    for (;;) {
      const count = kept.size;
      after = await evaluate([...earlier, ...written(stage.fixed.changes)]);
      const remaining = new Map(after.findings.map((one) => [one.id, one]));
      const helpful = new Set(
        solved.flatMap(({ finding, changes }) =>
          isMitigated(finding, remaining.get(finding.id)) ? changes : [],
        ),
      );
      for (const change of keptChanges()) if (!helpful.has(change)) kept.delete(change);
      for (const change of harmful(keptChanges(), original, after, stage)) kept.delete(change);
      if (kept.size === count) break;
    }
    earlier.push(...written(stage.fixed.changes));
    for (const { finding, solution, changes } of solved) {
      const left = changes.filter((change) => !kept.has(change));
      const reasons = [...new Set(left.flatMap((change) => obstacles.get(change) || []))].join(" ");
      if (left.length === changes.length) {
        if (finding.fix) fixes.set(finding.id, { ...finding.fix, obstacle: reasons || NEEDS_OTHERS });
        continue;
      }
      const part = {
        ...solution,
        before: { ...solution.before, changes: written(solution.before.changes) },
        after: { ...(left.length === 0 ? solution.after : after), changes: written(solution.after.changes) },
      };
      const omitted = `The whole fix also has "${summaryOf(left, finding)}". ${reasons}`.trim();
      const fix = {
        ...describeFix(finding, part, { ...stage, fixed: after }),
        ...(left.length > 0 && { omitted }),
      };
      const remainder = seriousRegressions(original, after.findings).find(
        ({ workloads, trial }) => workloads[0] === finding.workloads[0] && trial.kind === finding.trial.kind,
      );
      fixes.set(finding.id, withRemainder(fix, remainder));
    }
  }
  const withFix = (finding: Finding): Finding => {
    const fix = fixes.get(finding.id);
    return fix === undefined ? finding : { ...finding, fix };
  };
  return { findings: findings.map(withFix), kept };
}

/** The result of a fix is that of the worst placement, which by itself would hide the gain. */
function withRemainder(fix: Fix, remainder: Finding | undefined): Fix {
  if (remainder?.likelihood === undefined) return fix;
  const { placements, of } = remainder.likelihood;
  const when = placements === 0 ? "a rare placement" : `${placements} of ${of} sampled placements`;
  return { ...fix, resolves: false, result: `only in ${when}, ${fix.result}` };
}

/** Returns the changes that cause a finding, unless it is a milder form of one that they remove. */
function harmful(
  changes: readonly Change[],
  original: readonly Finding[],
  { findings }: AssessedState,
  { fixed }: Stage,
): Change[] {
  const removed = original.filter(({ id }) => !findings.some((one) => one.id === id));
  const isMilder = (finding: Finding): boolean =>
    removed.some(
      (old) =>
        old.workloads[0] === finding.workloads[0] &&
        worsening(old, finding) === undefined &&
        worsening(finding, old) !== undefined,
    );
  // What the whole fixes cause too has already been accepted.
  const known = [...original, ...seriousRegressions(original, fixed.findings)];
  return seriousRegressions(known, findings)
    .filter((harm) => !isMilder(harm))
    .flatMap(({ workloads }) => {
      const own = changes.filter(({ workload }) => workloads.includes(workload));
      return own.length > 0 ? own : changes;
    });
}
