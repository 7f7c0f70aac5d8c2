/**
 * Reads a Study and compiles its variants. The validation errors of all variants are thrown before anything
 * runs.
 */

import { extname } from "node:path";
import { present } from "../../base/assert.ts";
import type { Problem } from "../../base/problem.ts";
import { closestOf } from "../../base/spelling.ts";
import { parseDuration, SECOND } from "../../base/units/time.ts";
import { clustersOf } from "../../cluster/model/clusters.ts";
import type { Model, ScenarioModel } from "../../cluster/model/model.ts";
import type { FileSource } from "../../kube/read/files.ts";
import { Problems } from "../../kube/read/problems.ts";
import type { PluginFactory } from "../../policies/framework/plugin.ts";
import { withStoreName } from "../../scenario/compile/checks.ts";
import { compileObjectives } from "../../scenario/objectives.ts";
import { pathBeside } from "../../scenario/paths.ts";
import { clairvoyantAmong, lenientAmong } from "../../scenario/plugin-points.ts";
import { questionOf } from "../../scenario/question.ts";
import { withDerivedScenario } from "../../scenario/scenario.ts";
import { type ExportedPolicy, exportedPolicy } from "../../scenario/scheduler-export.ts";
import { STUDY_FILE_DEFAULTS } from "../../scenario/schema/study.ts";
import { addProblem } from "../../scenario/shape.ts";
import { parseStudy, relocateToStudy, type StudyFile, variantScenario } from "../../scenario/study.ts";
import { isTuningPath } from "../../scenario/tuning-paths.ts";
import { UniqueProblems } from "../../scenario/unique-problems.ts";
import type { StoppingRule, StudyPlan } from "../execution/study-plan.ts";
import { NO_CONTEXT, type ObjectiveContext, objectiveContext } from "../runner/objective-context.ts";
import { BadInput, stopOnErrors } from "./bad-input.ts";
import { recorded, userFiles } from "./files.ts";
import { compileOpened, type OpenedScenario } from "./open-scenario.ts";
import type { ScenarioOptions } from "./options.ts";
import { type ChosenPolicy, checkPolicyFiles, choosePolicies, policyNames } from "./policy-choice.ts";
import { policyFiles } from "./provenance.ts";
import { renderedFor, withRenderedSources } from "./render-sources.ts";
import { scenarioFile } from "./shipped.ts";

export interface OpenedStudy {
  readonly study: StudyFile;
  readonly plan: StudyPlan;
  /** Compiles a variant. Only the most recent one is cached. */
  readonly compiledVariant: (variant: number, horizonUs?: number) => ScenarioModel;
  readonly openedVariant: (variant: number) => OpenedScenario;
  readonly exportedPolicy: (variant: number, policy: string) => ExportedPolicy;
  readonly policies: readonly ChosenPolicy[];
  readonly files: ReturnType<typeof recorded>;
  /** The warnings about any of the variants. */
  readonly warnings: readonly Problem[];
  /** Whether any variant has a failure. */
  readonly hasFailures: boolean;
  readonly hasActors: boolean;
}

/** Reads a study with every file that it refers to, and validates each variant by compiling it. */
export async function openStudyFile(written: string, options: ScenarioOptions): Promise<OpenedStudy> {
  const files = recorded(userFiles());
  const { from } = files;
  const {
    problems,
    study,
    policies,
    first,
    contexts = [],
    hasFailures = false,
    hasActors = false,
    hasRequiredRules = false,
  } = await checkStudy(scenarioFile(written, from), options, from);
  stopOnErrors(problems);
  if (study === undefined || first === undefined) {
    throw new BadInput([`${written}: expected a valid study`]);
  }
  const own = optionsOf(study, options);
  let last = { variant: 0, horizon: own.horizon, model: first };
  const compiledVariant = (variant: number, horizon = own.horizon): ScenarioModel => {
    if (last.variant === variant && last.horizon === horizon) return last.model;
    const found = new Problems();
    const settings = study.variants[variant];
    const parsed = settings && variantScenario(study, settings, found);
    const options = { ...own, ...(horizon !== undefined && { horizon }) };
    const model = parsed && compileVariant(study, settings, { parsed, policies, options, from }, found);
    stopOnErrors(found);
    // This variant compiled successfully during validation. If it fails now, an input file must have
    // changed since then.
    if (model === undefined) throw new BadInput([`${written}: a file was changed while the study ran`]);
    last = { variant, horizon, model };
    return model;
  };
  const question = questionOf(from.readFile(study.file) ?? "");
  const openedVariant = (variant: number): OpenedScenario => {
    const settings = present(study.variants[variant], "the study has this variant");
    const parsed = present(variantScenario(study, settings, new Problems()), "the variant was validated");
    return {
      file: written,
      parsed,
      question,
      policies,
      options: own,
      read: files.read,
      from: renderedFor(parsed, from, own),
      hashes: new Map(),
    };
  };
  return {
    study,
    plan: {
      ...planOf(study, first, contexts, options, question),
      ...(hasRequiredRules && { hasRequiredRules }),
    },
    openedVariant,
    compiledVariant,
    exportedPolicy: (variant, name) => {
      const { parsed } = openedVariant(variant);
      const index = policies.findIndex((policy) => policy.name === name);
      const input =
        policies[index]?.written ?? parsed.scenario.spec.policies?.[policyNames(parsed).indexOf(name)];
      const policy = present(compiledVariant(variant).policies[index], "the study has this policy");
      return exportedPolicy(input ?? name, policy, parsed, from);
    },
    policies,
    files,
    hasFailures,
    hasActors,
    warnings: problems.list(),
  };
}

/**
 * Collects the errors that can be found without running the study. `first` in the result is the study's first
 * variant in compiled form.
 */
export async function checkStudy(
  file: string,
  options: ScenarioOptions,
  from: FileSource,
): Promise<
  ReadStudy &
    Pick<StudyPlan, "contexts"> & {
      readonly first?: ScenarioModel;
      readonly hasFailures?: boolean;
      readonly hasActors?: boolean;
      readonly hasRequiredRules?: boolean;
    }
> {
  const read = await readStudy(file, from);
  const { study, policies, problems } = read;
  if (study === undefined) return read;
  const own = optionsOf(study, options);
  const once = new UniqueProblems(problems);
  let first: ScenarioModel | undefined;
  let hasActors = false;
  let hasRequiredRules = false;
  let hasFailures = options.eachFailure === true;
  const contexts: ObjectiveContext[] = [];
  const namesFailures = study.written.spec.objectives?.some(({ under }) => under !== undefined) === true;
  const loaded = new Map<string, Promise<PluginFactory>>();
  for (const [variant, settings] of study.variants.entries()) {
    const found = new Problems();
    const parsed = variantScenario(study, settings, found);
    // A variant can have its own values or Kubernetes version. Those that share them share the rendering.
    if (parsed) await withRenderedSources(parsed, from, own);
    const compiled =
      parsed && compileVariant(study, settings, { parsed, policies, options: own, from }, found);
    if (variant === 0) first = compiled;
    hasActors ||= (compiled?.model.actors.length ?? 0) > 0;
    hasRequiredRules ||= compiled !== undefined && requiresIsolation(compiled.model);
    hasFailures ||= (compiled?.model.failures.length ?? 0) > 0;
    contexts.push(compiled ? objectiveContext(compiled.model, namesFailures ? undefined : []) : NO_CONTEXT);
    if (parsed && compiled && policyFiles(compiled).length > 0)
      await checkPolicyFiles(compiled, parsed, found, loaded);
    for (const problem of found.list()) once.add(relocateToStudy(study, settings.settings, problem));
  }
  return first === undefined ? read : { ...read, first, contexts, hasFailures, hasActors, hasRequiredRules };
}

function requiresIsolation(model: Model): boolean {
  return clustersOf(model).some(({ model: { isolation } }) =>
    isolation?.rules.some(({ level }) => level === "required"),
  );
}

/** Opens one variant as a scenario of its own. */
export async function openVariant(
  written: string,
  variant: number,
  options: ScenarioOptions,
): Promise<OpenedScenario> {
  const { from, read } = recorded(userFiles());
  const { problems, study, policies } = await readStudy(scenarioFile(written, from), from);
  if (study === undefined) throw new BadInput(problems.list());
  const settings = study.variants[variant];
  if (settings === undefined) {
    throw new BadInput([
      `--variant: expected a variant from 0 to ${study.variants.length - 1}, got ${variant}`,
    ]);
  }
  const varied = variantScenario(study, settings, problems);
  stopOnErrors(problems);
  if (varied === undefined) throw new BadInput([`${written}: expected a valid variant`]);
  // Give the variant its own name, so that its results folder differs from those of the study and of the base
  // scenario.
  const metadata = { name: `${study.written.metadata.name}-variant-${variant}` };
  const parsed = { ...varied, scenario: { ...varied.scenario, metadata } };
  const chosen = options.policy?.map((name) => {
    const policy = policies.find((each) => each.name === name || each.argument === name);
    if (policy !== undefined) return policy;
    const names = policies.map((each) => each.name);
    throw new BadInput([
      `--policy: expected one of the study's policies (${names.join(", ")}), got "${name}"`,
    ]);
  });
  const question = questionOf(from.readFile(study.file) ?? "");
  const own = optionsOf(study, options);
  return {
    file: written,
    parsed,
    question,
    policies: chosen ?? policies,
    options: own,
    from: await withRenderedSources(parsed, from, own),
    read,
    hashes: new Map(),
    variantOf: { file: study.file, variant },
  };
}

interface ReadStudy {
  readonly problems: Problems;
  readonly study?: StudyFile;
  readonly policies: readonly ChosenPolicy[];
}

async function readStudy(file: string, from: FileSource): Promise<ReadStudy> {
  const problems = new Problems();
  const study = parseStudy(file, from, problems);
  if (study === undefined) return { problems, policies: [] };
  const { base, document, written } = study;
  const own = policyNames(base);
  const policies: ChosenPolicy[] = [];
  // The path of a policy file is relative to the study's file.
  const choices = (written.spec.policies ?? own).map((name) =>
    !own.includes(name) && extname(name) !== "" ? pathBeside(file, name) : name,
  );
  for (const [index, choice] of choices.entries()) {
    const found = new Problems();
    const [policy] = await choosePolicies([choice], base, from, found, choices);
    const place = { document, at: ["spec", "policies", index] };
    for (const { message } of found.list()) addProblem(place, [], { message }, problems);
    if (policy === undefined) continue;
    if (policies.some((each) => each.name === policy.name)) {
      addProblem(place, [], { message: "expected each policy once", value: policy.name }, problems);
    } else policies.push(policy);
  }
  // The study is returned even if its policies have errors, so that the caller can also report the errors of
  // its variants.
  return { problems, study, policies };
}

function compileVariant(
  study: StudyFile,
  settings: StudyFile["variants"][number],
  {
    parsed,
    policies,
    options,
    from: files,
  }: Pick<OpenedScenario, "parsed" | "policies" | "options" | "from">,
  problems: Problems,
): ScenarioModel | undefined {
  const from = renderedFor(parsed, files, options);
  const found = new Problems();
  const compiled = compileOpened({ parsed, policies, options, from }, [], found)?.compiled;
  if (options.strict === true) found.rejectUnmodelled();
  for (const problem of found.list()) problems.add(relocateToStudy(study, settings.settings, problem));
  return found.hasErrors ? undefined : compiled;
}

/** The study's settings replace the scenario's, and the command's options replace both. */
function optionsOf({ written }: StudyFile, options: ScenarioOptions): ScenarioOptions {
  const { seed, warmUp, replications, until } = written.spec;
  const rounds = until ? (until.replications ?? STUDY_FILE_DEFAULTS.replicationsMax) : replications;
  const warmUpUs = typeof warmUp === "string" ? parseDuration(warmUp) : undefined;
  return {
    ...(seed === undefined ? {} : { seed: String(seed) }),
    ...(warmUpUs === undefined ? {} : { warmUp: warmUpUs }),
    ...(options.eachFailure === true && rounds !== undefined && { replications: rounds }),
    ...options,
  };
}

function planOf(
  { written, axes, base, variants }: StudyFile,
  { model, policies }: ScenarioModel,
  contexts: readonly ObjectiveContext[],
  options: ScenarioOptions,
  question: string,
): StudyPlan {
  const hasRequirements =
    base.scenario.spec.requirements !== undefined ||
    variants.some(({ settings }) => settings.some(({ path }) => path[1] === "requirements"));
  const {
    primary,
    also = [],
    objectives = [],
    design = "factorial",
    replications,
    until,
    warmUp,
  } = written.spec;
  const configured = until === undefined ? replications : until.replications;
  const fallback =
    until === undefined ? STUDY_FILE_DEFAULTS.replications : STUDY_FILE_DEFAULTS.replicationsMax;
  const separateFailures = contexts.map((context) => context.separateFailures);
  const turns = separateFailures.reduce((most, { length }) => Math.max(most, length), 1);
  const nameOf = ({ metric, of = "cluster" }: (typeof also)[number]) => ({ metric, of });
  const tunedAxes = axes.flatMap(({ values }, axis) =>
    values.some(({ settings }) => settings.some(({ path }) => isTuningPath(path))) ? [axis] : [],
  );
  const lenientPolicies = lenientAmong(policies);
  const clairvoyantPolicies = clairvoyantAmong(policies);
  return {
    name: written.metadata.name,
    question,
    seed: model.seed,
    kubernetesVersion: model.kubernetesVersion,
    design,
    axes: axes.map(({ name, values }) => ({ name, values: values.map(({ text }) => text) })),
    ...(tunedAxes.length > 0 && { tunedAxes }),
    policies: policies.map(({ name }) => name),
    ...(lenientPolicies.length > 0 && { lenientPolicies }),
    ...(clairvoyantPolicies.length > 0 && { clairvoyantPolicies }),
    primary: nameOf(primary),
    also: also.map(nameOf),
    // Every failure needs a run.
    replications: Math.max(turns, options.replications ?? configured ?? fallback),
    ...(until === undefined ? {} : { until: parseStoppingRule(until.halfWidth) }),
    ...(typeof warmUp === "object" ? { mser5: warmUp.mser5 } : {}),
    ...(objectives.length === 0
      ? {}
      : { objectives: compileObjectives(objectives.map((one) => withStoreName(one, model))) }),
    ...(contexts.some(({ failures, caches }) => failures.length + caches.length > 0) && { contexts }),
    ...(hasRequirements && { hasRequirements }),
    ...(turns > 1 && { separateFailures }),
  };
}

/**
 * Parses the target half-width of the confidence interval. It can be a percentage of the mean, a duration, or
 * a number in the metric's unit.
 */
function parseStoppingRule(written: string | number): StoppingRule {
  if (typeof written === "number") return { halfWidth: written, unit: "metric" };
  if (written.endsWith("%")) return { halfWidth: Number(written.slice(0, -1)) / 100, unit: "mean" };
  return { halfWidth: (parseDuration(written) ?? 0) / SECOND, unit: "metric" };
}

/** The largest number of names that a message lists. */
const NAMES_SHOWN = 12;

/**
 * Formats the known names (such as `metric of subject`) for an error message. If there are more than
 * `NAMES_SHOWN`, it lists only those with the same metric as `name`. If none has that metric, it lists the
 * distinct metrics.
 */
function listSimilarNames(name: string, known: readonly string[]): string {
  const metricOf = (one: string): string => one.split(" of ")[0] ?? one;
  const alike = known.filter((one) => metricOf(one) === metricOf(name));
  const many = alike.length > 0 ? alike : [...new Set(known.map(metricOf))];
  const listed = known.length <= NAMES_SHOWN ? known : many;
  const more = listed.length - NAMES_SHOWN;
  return `${listed.slice(0, NAMES_SHOWN).join(", ")}${more > 0 ? ` and ${more} more` : ""}`;
}

/**
 * The validation error for a metric or column that the results do not have. It can be detected only after a
 * run.
 */
export function unknownName(
  { study }: OpenedStudy,
  at: readonly string[],
  name: string,
  known: readonly string[],
): BadInput {
  const problems = new Problems();
  const place = { document: study.document, at: ["spec", ...at] };
  const suggestion = closestOf(name, known);
  const message = `expected a name that occurs in the results: ${listSimilarNames(name, [...new Set(known)])}`;
  addProblem(place, [], { message, value: name, suggestion }, problems);
  return new BadInput(problems.list());
}

/** If the study has objectives, they replace those of its scenario. */
export function withAppliedObjectives(
  { study, plan, openedVariant }: OpenedStudy,
  variant: number,
): OpenedScenario {
  const opened = openedVariant(variant);
  if (plan.objectives === undefined) return opened;
  const { spec, ...head } = opened.parsed.scenario;
  const scenario = { ...head, spec: { ...spec, objectives: study.written.spec.objectives } };
  return { ...opened, parsed: withDerivedScenario(opened.parsed, scenario) };
}
