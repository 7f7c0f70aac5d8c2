/** Finds a simulated fix for each finding, or says why there is none. */
import type { Finding, Fix } from "../../base/check/result.ts";
import { nameText } from "../../base/words.ts";
import type { TextFile } from "../../kube/read/texts.ts";
import { type Edit, editedObject, type WrittenObjects } from "../../remedies/manifests/edits.ts";
import type { Change } from "../../remedies/workloads/candidates.ts";
import { generatedText } from "../../repository/fixes/generated-files.ts";
import type { Assess, CheckAssessment, CheckInput } from "../types.ts";
import { describeFailure, describeFix, describeSpareNodes } from "./describe.ts";
import { kustomizeFiles } from "./kustomize.ts";
import { type Obstacles, type Revisions, type WritableFixes, writableFixes } from "./partial.ts";
import { editsOf, evaluator } from "./rounds.ts";
import { noFailure } from "./search.ts";
import { findSpareNodes } from "./spare-nodes.ts";
import { type Stage, searchInStages } from "./stages.ts";
import { needsUser, treatmentOf } from "./treatments.ts";

export interface FixOptions {
  /** The results folder, for the commands in the README of the patches. */
  readonly out: string;
  /** Chooses the unsafe fixes too. They are found and described either way. */
  readonly unsafeFixes?: boolean | undefined;
  /** A finding for which it returns true, such as an accepted one, is left as it is. */
  readonly skip?: ((finding: Finding) => boolean) | undefined;
  readonly onProgress?: ((finished: number, total: number) => void) | undefined;
  /** Called when the safe fixes have been simulated together. A single fix is not reported, as it may be dropped. */
  readonly onSafeFixes?: ((findings: readonly Finding[]) => void) | undefined;
}

export interface FoundFixes {
  /** The findings of the assessment, with `fix` or `noFix`. */
  readonly findings: readonly Finding[];
  /** The kustomize patches, with paths relative to the results folder. */
  readonly files: readonly TextFile[];
  /** The edits of the chosen fixes, which were simulated together. None is in a generated file. */
  readonly edits: readonly Edit[];
  /** The changes of all fixes, the safe ones first. */
  readonly stages: readonly Stage[];
  /** Returns the fixes that remain if some of those changes cannot be written. */
  without(obstacles: Obstacles, revised?: Revisions): Promise<WritableFixes>;
  /** The assessment of the input with all fixes, safe or not. */
  readonly fixed: CheckAssessment;
}

export async function findFixes(
  input: CheckInput,
  assessment: CheckAssessment,
  assess: Assess,
  options: FixOptions,
): Promise<FoundFixes> {
  const isSkipped = (finding: Finding): boolean =>
    finding.addOn !== undefined || options.skip?.(finding) === true;
  const advised = assessment.findings.map((one) =>
    needsUser(one) && !isSkipped(one) ? { ...one, noFix: treatmentOf(one).advice } : one,
  );
  const wanted = advised.filter((finding) => !isSkipped(finding) && !needsUser(finding));
  if (wanted.length === 0) {
    const without = () => Promise.resolve({ findings: advised, kept: new Set<Change>() });
    return { findings: advised, files: [], edits: [], stages: [], without, fixed: assessment };
  }
  const ids = new Set(wanted.map(({ id }) => id));
  const evaluate = evaluator(input, assessment, assess);
  const original = await evaluate([]);
  const stages = await searchInStages(original, ids, evaluate, options.onProgress, (safe) =>
    options.onSafeFixes?.(
      advised.map((one) => {
        const solution = safe.solutions.get(one.id);
        return solution === undefined ? one : { ...one, fix: describeFix(one, solution, safe) };
      }),
    ),
  );
  const fixed = {
    ...(stages.at(-1)?.fixed ?? original),
    changes: stages.flatMap((one) => one.fixed.changes),
  };
  const remaining = new Set(fixed.findings.map(({ id }) => id));
  const spareNodes = await findSpareNodes(
    wanted.filter(({ id }) => remaining.has(id)),
    fixed,
    evaluate,
  );
  const answerTo = (finding: Finding): Pick<Finding, "fix" | "noFix"> => {
    const spare = spareNodes.get(finding.id);
    const nodes = spare && describeSpareNodes(finding, spare);
    for (const stage of stages) {
      const solution = stage.solutions.get(finding.id);
      if (solution !== undefined)
        return { fix: withAlternative(describeFix(finding, solution, stage), nodes) };
    }
    if (nodes !== undefined) return { fix: nodes };
    if (!remaining.has(finding.id))
      return { noFix: "It needs no change of its own: the other fixes remove it." };
    const failure = stages.findLast(({ failures }) => failures.has(finding.id))?.failures.get(finding.id);
    return { noFix: describeFailure(finding, failure ?? noFailure(), original.manifests()) };
  };
  const findings = advised.map((one) => (ids.has(one.id) ? { ...one, ...answerTo(one) } : one));
  const editsIf = (isChosen: boolean): Edit[] =>
    stages.flatMap((stage) => (isApplied(stage, options) === isChosen ? editsOf(stage.fixed.changes) : []));
  const [edits, withheld] = [editsIf(true), editsIf(false)];
  const summariesIf = (isChosen: boolean): string[] =>
    summariesOf(findings.filter(({ fix }) => fix?.patch && isApplied(fix, options) === isChosen));
  const { written } = original.manifests();
  const files = kustomizeFiles(
    { changes: written.changes(edits), summaries: summariesIf(true) },
    { changes: written.changes(withheld, edits), summaries: summariesIf(false) },
    options.out,
  );
  const without = (obstacles: Obstacles, revised?: Revisions) =>
    writableFixes(findings, stages, evaluate, obstacles, revised);
  const writable = await without(generatedFiles(fixed.changes, written));
  const chosen = stages.flatMap((stage) => (isApplied(stage, options) ? stage.fixed.changes : []));
  return {
    findings: writable.findings,
    files,
    edits: editsOf(chosen.filter((change) => writable.kept.has(change))),
    stages,
    without,
    fixed: fixed.assessment,
  };
}

function generatedFiles(changes: readonly Change[], written: WrittenObjects): Obstacles {
  return new Map(
    changes.flatMap((change) =>
      change.edits.flatMap((edit) => {
        const { file = "", generated } = written.get(editedObject(edit))?.document ?? {};
        return generated === undefined ? [] : [[change, generatedText(file, generated)] as const];
      }),
    ),
  );
}

/** Whether `--fix` applies a fix, or the fixes of a stage. */
export function isApplied(
  { applicability }: Pick<Fix | Stage, "applicability">,
  { unsafeFixes }: Pick<FixOptions, "unsafeFixes">,
): boolean {
  return applicability === "safe" || (applicability === "unsafe" && unsafeFixes === true);
}

function summariesOf(findings: readonly Finding[]): string[] {
  const lines = findings.map(({ fix, workloads: [workload = "cluster"] }) =>
    [`${nameText(workload)}: ${fix?.summary}.`, ...(fix?.questions ?? []), ...(fix?.caveats ?? [])].join(" "),
  );
  return [...new Set(lines)];
}

function withAlternative(fix: Fix, nodes: Fix | undefined): Fix {
  return nodes === undefined ? fix : { ...fix, alternative: `With ${nodes.summary}, ${nodes.result}.` };
}
