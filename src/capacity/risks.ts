/** Assesses the placements of a plan's `planned.yaml`, because its own trials have had only a few. */

import { join, resolve } from "node:path";
import { challengeAlone } from "../assessment/assess.ts";
import { decidingMisses, type Risk } from "../assessment/challenge/risks.ts";
import { type WitnessBases, witnessOf } from "../assessment/challenge/witness-scenario.ts";
import type { ChallengeDepth } from "../assessment/depth.ts";
import type { PlanChallenge } from "../assessment/plan/refutation.ts";
import { resultInNewCluster } from "../assessment/plan/refutation.ts";
import { present } from "../base/assert.ts";
import { commandLine } from "../base/command-line.ts";
import { type OpenedScenario, openScenario } from "../experiments/input/open-scenario.ts";
import type { ScenarioOptions } from "../experiments/input/options.ts";
import { withWholeObjects } from "../experiments/input/scenario-file.ts";
import { portableText } from "../experiments/results/portable-scenario.ts";
import { compileWithFailures } from "../outages/compile-failures.ts";
import { pathBeside, pathFrom, relativePath } from "../scenario/paths.ts";
import { sourceEntries } from "../scenario/rendered-sources.ts";
import { PLAN_FILES, type PlanFolder } from "./plan-folder.ts";
import { type PlanHooks, PlanStopped, poolOf } from "./plan-options.ts";

export interface PlanRisks extends PlanChallenge {
  readonly bases: WitnessBases;
}

/** The text of a `planned.yaml`, with the options of the command that tests it. */
export interface RunnableText {
  readonly text: string;
  readonly options: ScenarioOptions;
}

export interface ChallengeContext {
  /** The user's scenario. */
  readonly opened: OpenedScenario;
  readonly folder: PlanFolder;
  readonly execution: PlanHooks;
  /** The default is `full`. */
  readonly depth?: ChallengeDepth;
}

export const REFUTED_TEXT =
  "the simulation fails on a placement or at a time of day that a new cluster can have";

/** Returns undefined with `--no-challenge`. Throws {@link PlanStopped} if it is aborted. */
export async function challengePlanned(
  { text, options }: RunnableText,
  { opened: given, folder, execution, depth = "full" }: ChallengeContext,
): Promise<PlanRisks | undefined> {
  if (given.options.challenge === false) return undefined;
  const key = JSON.stringify([text, options, depth]);
  const known = folder.challenged.get(key);
  if (known !== undefined) return known;
  const file = join(folder.path, PLAN_FILES.planned);
  const opened = withWholeObjects(
    await openScenario(file, options, "first", folder.sourceWith(file, text)),
    given,
  );
  execution.onSimulating?.("other placements");
  const version = await compileWithFailures(opened);
  const { progressOf } = execution;
  const runner = { ...poolOf(execution), ...(progressOf && { progressOf }) };
  const assessed = await challengeAlone({ opened, ...version, purpose: "plan" }, depth, runner);
  if (assessed === undefined) throw new PlanStopped(folder.path);
  const { findings, bases } = assessed;
  const found: PlanRisks = {
    ...findings,
    risks: findings.risks.map((risk) => withEditsIn(given, opened, risk)),
    inNewCluster: resultInNewCluster(findings.risks),
    bases,
  };
  folder.challenged.set(key, found);
  return found;
}

/** Returns the risks for which `run` fails on the file, as far as a screening finds them. */
export async function refutingRisks(
  { text, options }: RunnableText,
  context: ChallengeContext,
): Promise<Risk[]> {
  // The search chooses the placements, so more runs of the file itself would add nothing.
  const file = { text, options: { ...options, replications: 1 } };
  const found = await challengePlanned(file, { ...context, depth: "placements" });
  return found?.risks.filter((risk) => decidingMisses(risk).length > 0) ?? [];
}

/** Writes the witness that has refuted some node counts, and returns the command that runs it. */
export function saveRefutation({ risks, bases }: PlanRisks, nodeCount: number, folder: PlanFolder): string {
  const risk = present(
    risks.find((candidate) => decidingMisses(candidate).length > 0),
    "a refutation has a risk",
  );
  const base = present(bases[risk.policy], "a risk has a scenario");
  const path = `counter-example-${nodeCount}.yaml`;
  folder.writeCounterExample({ path, text: portableText(witnessOf(risk, base), folder.path) });
  return commandLine(["run", join(folder.path, path)]);
}

/** Makes the paths relative to the user's scenario. The lines of `planned.yaml` are left out, because the next plan replaces it. */
function withEditsIn(given: OpenedScenario, planned: OpenedScenario, risk: Risk): Risk {
  if (risk.fix === null) return risk;
  const isRendered = sourceEntries(given.parsed.scenario.spec).length > 0;
  const inputs = new Set([...given.read].map((path) => resolve(path)));
  const rebased = (name: string): string => {
    // The place of a value or an overlay has its whole path.
    const traced = pathBeside(planned.parsed.file, name);
    if (isRendered && inputs.has(resolve(traced))) return relativePath(given.parsed.file, traced);
    const [file, other] = [...planned.read].filter((path) => pathFrom(planned.parsed.file, path) === name);
    return file === undefined || other !== undefined
      ? name
      : pathFrom(resolve(given.parsed.file), resolve(file));
  };
  const edits = risk.fix.edits
    .filter(({ file }) => file !== PLAN_FILES.planned)
    .map((edit) => ({ ...edit, file: rebased(edit.file) }));
  return { ...risk, fix: { ...risk.fix, edits } };
}
