/**
 * Tries to refute a result that rests on a few placements in a new cluster.
 *
 * It samples many placements with the scheduler alone, as built and after the events that move pods (placement/sampling).
 * It then simulates those that differ in what a failure takes (search.ts). A miss is reported only with a scenario that
 * repeats it (witness.ts), and with a change that may remove it (fixes.ts). The result depends only on the files.
 */

import { transpose } from "d3-array";
import { present } from "../../base/assert.js";
import { groupedBy, sumOf } from "../../base/units/lists.js";
import type { FailureModel } from "../../cluster/model/failures.js";
import type { Version } from "../../experiments/input/derived-scenario.js";
import type { OpenedScenario } from "../../experiments/input/open-scenario.js";
import { concurrently } from "../../experiments/runner/concurrency.js";
import { REQUIREMENTS } from "../../outages/types.js";
import { EditedFiles } from "../../remedies/fixes/files.js";
import type { Objective } from "../../scenario/objectives.js";
import { effectsBetween } from "../fixes/effects.js";
import { unlessStopped } from "./errors.js";
import { type FailureFamily, failureFamilies } from "./failure-families.js";
import { firstFailureUs, turnsOf } from "./failure-runs.js";
import { firstFix, riskNeeds } from "./first-fix.js";
import type { Challenge, ChosenRun, Risk, SubjectMiss } from "./risks.js";
import { screenedSamples } from "./screened-samples.js";
import { FamilySearch, familiesToTry, inTurns, type PlacementTrial, runSearch } from "./search.js";
import { stepFamilies } from "./step-families.js";
import { FailureTrials, isOnEveryRun, placementFields, type TrialOptions } from "./trials.js";
import { failureFields, witnessFile } from "./witness.js";

export interface ChallengeOptions extends TrialOptions {
  /** Without it, every failure is challenged. */
  readonly isWanted?: (failure: FailureModel) => boolean;
  readonly skipsFixes?: boolean;
  readonly skipsHistory?: boolean;
  readonly skipsDoubts?: boolean;
  /** Called before each sampling. There is none if the scenario's own runs have left nothing open. */
  readonly onSampling?: () => void;
  /** If set, an objective that one subject misses under one failure is searched for no other. */
  readonly skipsMissedObjectives?: boolean;
}

/** `version` is `opened`, compiled with its failures and one policy. Returns undefined if the search was interrupted. */
export function challengePlacements(
  opened: OpenedScenario,
  version: Version,
  options: ChallengeOptions,
): Promise<Challenge | undefined> {
  const { model, policies } = version.compiled;
  const policy = present(policies[0], "a version has a policy").name;
  const wanted = turnsOf(model).filter((one) => options.isWanted?.(one) ?? true);
  const steps = stepFamilies(version).filter(({ family }) =>
    family.failures.every((one) => options.isWanted?.(one) ?? true),
  );
  const timesUs = new Set([
    ...wanted.flatMap((one) => firstFailureUs(one, model) ?? []),
    ...steps.map(({ atUs }) => atUs),
  ]);
  // With `--failure`, a machine stands for no others.
  const areStandard = opened.options.eachFailure === true && model.onlyFailure === undefined;
  const byTime = Array.from(timesUs, (atUs) => {
    const turns = wanted.filter((one) => firstFailureUs(one, model) === atUs);
    const ofSteps = steps.flatMap((one) => (one.atUs === atUs ? one.family : []));
    return {
      turns: new Set([...turns, ...ofSteps.flatMap(({ failures }) => failures)]),
      families: [...failureFamilies(turns, model, areStandard), ...ofSteps],
      trials: new FailureTrials(version, atUs, options),
    };
  });
  return unlessStopped(async () => {
    const missed = new Set<Objective | undefined>();
    for (const { turns, trials } of options.skipsMissedObjectives ? byTime : [])
      for (const own of await concurrently(turns, options, (turn) => trials.certainMisses(turn)))
        for (const one of own) missed.add(one);
    const witnessFiles = new Set<string>();
    const parts: ChallengePart[] = [];
    for (const { families, trials } of byTime) {
      trials.settle([...missed]);
      parts.push(await challengeFamilies(opened, families, trials, policy, witnessFiles, options));
    }
    return {
      samples: sumOf(parts, ({ samples }) => samples),
      simulations: sumOf(parts, ({ simulations }) => simulations),
      risks: mergedRisks(parts.flatMap(({ risks }) => risks)),
      untried: parts.flatMap(({ untried }) => untried),
      searches: [
        { policy, ...(missed.size > 0 && { missed: Array.from(missed, (one) => one ?? REQUIREMENTS) }) },
      ],
      chosenRuns: parts.flatMap(({ chosenRuns }) => chosenRuns),
    };
  });
}

type ChallengePart = Omit<Challenge, "searches">;

const NOTHING_SEARCHED: ChallengePart = {
  samples: 0,
  simulations: 0,
  risks: [],
  untried: [],
  chosenRuns: [],
};

/** The harm of each family begins at the time of `trials`. */
async function challengeFamilies(
  files: OpenedScenario,
  families: readonly FailureFamily[],
  trials: FailureTrials,
  policy: string,
  witnessFiles: Set<string>,
  options: ChallengeOptions,
): Promise<ChallengePart> {
  const { skipsHistory, skipsChosenRuns, countsOwnMisses, skipsMissedObjectives } = options;
  const { objectives } = trials.original;
  const { onlyFailure } = trials.original.compiled.model;
  // Otherwise it would depend on the runs of this process whether the baselines are known.
  const open = skipsMissedObjectives ? await familiesToTry(families, trials, false) : families;
  if (open.length === 0) return NOTHING_SEARCHED;
  options.onSampling?.();
  const screened = trials.isUnoptimised
    ? undefined
    : {
        inNewCluster: await familiesToTry(families, trials, false),
        afterHistory: skipsHistory ? [] : await familiesToTry(families, trials, true),
      };
  const { own, samples, screening } = await screenedSamples(trials.original, trials, trials.rounds, screened);
  const searches = families.map((family) => new FamilySearch(family, screening));
  // Under an objective on the mean, a placement that only some runs had can still be a risk.
  if (!countsOwnMisses) for (const search of searches) search.clear(own, !objectives.every(isOnEveryRun));

  const passOf = async (search: FamilySearch, needsHistory: boolean) => {
    if (needsHistory && skipsHistory) return { findings: [], untried: [] };
    const offered = [...samples, ...(countsOwnMisses ? own : [])].filter(
      ({ history }) => (history !== "new") === needsHistory,
    );
    search.offer(offered);
    // Only a run on the placement of a new cluster can be chosen, and then counts like one of the scenario's own.
    const use = needsHistory || skipsChosenRuns ? "misses" : "everything";
    return { findings: await runSearch(search, trials, files, needsHistory, use), untried: search.untried() };
  };
  const passes = transpose<Awaited<ReturnType<typeof passOf>>>(
    await concurrently(searches, trials.pool, async (one) => [
      await passOf(one, false),
      await passOf(one, true),
    ]),
  );
  const findings = passes.flatMap((pass) => inTurns(pass.map((one) => one.findings)));
  const untried = passes.flat().flatMap((one) => one.untried);

  const fieldsOf = (finding: PlacementTrial, wanted: Parameters<typeof failureFields>[3]) => ({
    ...placementFields(files, finding.placement),
    ...failureFields(finding, files, objectives, wanted, trials.atUs),
  });
  const blamed = findings.flatMap((finding) => finding.culprits.map((culprit) => ({ finding, culprit })));
  const bySubject = groupedBy(blamed, ({ culprit }) => culprit.of);
  const witnessed = await concurrently(bySubject.values(), trials.pool, async (same) => {
    for (const { finding, culprit } of same) {
      const fields = fieldsOf(finding, finding.misses);
      if (await trials.fails(files, fields, finding.failure)) return [{ finding, culprit, fields, same }];
    }
    return [];
  });
  const risks = witnessed.flat().map(({ finding, culprit, fields, same }): Omit<Risk, "fix"> => {
    const { of, kind, count, size, dependent } = culprit;
    const { place, placement } = finding;
    return {
      policy,
      of,
      history: placement.history,
      kind,
      count,
      size,
      place,
      dependent,
      misses: distinctMisses([finding, ...same.map((one) => one.finding)]),
      witness: {
        file: witnessFile(of, place, witnessFiles),
        fields,
        ...(onlyFailure && !fields.failures && { failure: onlyFailure.name }),
      },
    };
  });
  const edited = risks.length > 0 && !options.skipsFixes && new EditedFiles(files);
  const withFix = (risk: Omit<Risk, "fix">): Risk => {
    const needs = riskNeeds(risk.of, findings);
    return { ...risk, needs, fix: edited ? firstFix(risk.of, needs, findings, edited) : null };
  };

  const chosenRuns: ChosenRun[] = [];
  for (const finding of skipsChosenRuns ? [] : findings) {
    if (finding.placement.history !== "new" || !(await isWorse(finding, trials))) continue;
    const { failure, run, results } = finding;
    chosenRuns.push({
      failure: failure.own.name,
      run,
      fields: fieldsOf(
        finding,
        results.verdicts.filter(({ untested }) => !untested),
      ),
    });
  }
  const unexplained = untried.filter(({ of }) => !risks.some((risk) => risk.of === of));
  return {
    samples: samples.length,
    simulations: trials.simulations,
    risks: risks.map(withFix),
    untried: [...groupedBy(unexplained, ({ of }) => of).values()].flatMap(([first]) =>
      first ? { ...first, policy } : [],
    ),
    chosenRuns,
  };
}

/** Failures at different times can find a risk of the same subject. */
function mergedRisks(risks: readonly Risk[]): Risk[] {
  return Array.from(groupedBy(risks, ({ policy, of }) => `${policy} ${of}`).values(), (same) => {
    const sorted = same.toSorted((a, b) => Number(b.history === "new") - Number(a.history === "new"));
    const first = present(sorted[0], "a group has a risk");
    const misses = distinctMisses(sorted.map((one) => ({ misses: one.misses, placement: one })));
    const needs = sorted.flatMap((one) => one.needs ?? []);
    return { ...first, misses, needs, fix: same.every(({ fix }) => fix !== null) ? first.fix : null };
  });
}

/** The first finding is that of the witness, and those of new clusters precede the rest. */
export function distinctMisses(
  findings: readonly { misses: readonly SubjectMiss[]; placement: Pick<Risk, "history"> }[],
): SubjectMiss[] {
  const distinct = new Map<string, SubjectMiss>();
  for (const { misses, placement } of findings) {
    const needsHistory = findings[0]?.placement.history === "new" && placement.history !== "new";
    for (const miss of misses.filter((one) => !distinct.has(JSON.stringify(one))))
      distinct.set(JSON.stringify(miss), needsHistory ? { ...miss, needsHistory } : miss);
  }
  return [...distinct.values()];
}

/** Whether the run misses an objective, or is clearly worse in some respect than all of the scenario's own. */
async function isWorse(
  { misses, results, failure }: PlacementTrial,
  trials: FailureTrials,
): Promise<boolean> {
  const { results: own } = await trials.baseline(failure.own);
  const worse = own
    .flatMap((one) => effectsBetween(one, results).worse)
    .filter(({ failure: name }) => name !== null);
  return (
    misses.length > 0 ||
    [...groupedBy(worse, ({ measure, of }) => `${measure} ${of}`).values()].some(
      ({ length }) => length >= own.length,
    )
  );
}
