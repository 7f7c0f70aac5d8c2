/**
 * Reads an EtcdStudy. Each variant (one combination of the varied values) is validated and compiled
 * separately, as if the file had been written with those values. All validation errors are reported together,
 * each at the position where the author wrote the value.
 */
import { z } from "zod";
import { METRICS } from "../../base/metrics/metric-table.ts";
import { namePattern } from "../../base/name-pattern.ts";
import type { Micros } from "../../base/units/time.ts";
import type { EtcdStudyModel, EtcdVariant } from "../../etcd/standalone/model.ts";
import type { FileSource } from "../../kube/read/files.ts";
import { Problems } from "../../kube/read/problems.ts";
import type { YamlDocument } from "../../kube/read/yaml-document.ts";
import { readYaml } from "../../kube/read/yaml-reader.ts";
import { checkOneFormOfAxes, migratedAxes } from "../../migration/etcd-study.ts";
import { declaredMetricsOf } from "../declared-metrics.ts";
import {
  checkMetricName,
  checkObjectiveFields,
  compileObjectives,
  type Objective,
  subjectPrefixes,
} from "../objectives.ts";
import { withSettings, writtenAt } from "../settings.ts";
import { addProblem, addUnknown, checkShape, type Place, placeBelow } from "../shape.ts";
import { collect, UniqueProblems } from "../unique-problems.ts";
import { type Axis, childOf, readAxes, type Variant, type VariedDocument, variantsOf } from "../variants.ts";
import { checkEtcdVariant } from "./checks.ts";
import { compileEtcdVariant } from "./compile.ts";
import { ETCD_STUDY_DEFAULTS } from "./defaults.ts";
import { type EtcdStudyInput, etcdStudySchema, etcdSweepSchema, etcdVariantSchema } from "./schema.ts";

/** Values that replace those of the file. */
export interface EtcdStudyOverrides {
  readonly seed?: string;
  readonly replications?: number;
  readonly horizonUs?: Micros;
}

export interface LoadedEtcdStudy {
  /** Undefined if `problems` has an error. */
  readonly study?: EtcdStudyModel;
  readonly objectives?: readonly Objective[];
  /** Errors and warnings. */
  readonly problems: Problems;
}

/**
 * Columns of the result tables. Each axis (varied parameter) of a study also becomes a column, so it must not
 * have one of these names.
 */
const RESERVED_COLUMNS = ["cell", "replication", "metric", "of", "unit", "value", "censored", "mean"];
/**
 * Columns of elections.csv and occurrences.csv. An axis name that is derived automatically from a field path
 * avoids these names too.
 */
const OTHER_COLUMNS = ["leader", "centre", "event", "kind"];

/** Reads, validates and compiles one file. */
export function loadEtcdStudy(
  file: string,
  from: FileSource,
  overrides: EtcdStudyOverrides = {},
): LoadedEtcdStudy {
  const problems = new Problems();
  const text = from.readFile(file);
  if (text === undefined) {
    problems.addFileError(file, "expected an EtcdStudy file, but it does not exist or cannot be read");
    return { problems };
  }
  const [document, second] = readYaml(text, file, problems);
  if (document === undefined) {
    if (!problems.hasErrors) problems.addFileError(file, "expected an EtcdStudy, but the file is empty");
    return { problems };
  }
  if (second !== undefined) {
    const message = "expected only one YAML document in a study file";
    problems.add({ file, ...second.positionOf([]), path: "", message, severity: "error" });
  }
  const unique = new UniqueProblems(problems);
  const input = collect(unique, (localProblems) =>
    checkShape(etcdStudySchema, document.data, { document, at: [] }, localProblems),
  );
  const sweep = collect(unique, (localProblems) => readSweep(document, localProblems));
  if (sweep === undefined) return { problems };
  const variants = sweep.variants.flatMap(
    (variant) =>
      collect(unique, (localProblems) => readVariant(document, variant, overrides, localProblems)) ?? [],
  );
  if (input === undefined) return { problems };
  const objectives = readObjectives(input, variants, document, problems);
  const ranking = readRanking(input, sweep.axes, document, problems);
  if (problems.hasErrors) return { problems };
  const { metadata, spec } = input;
  const study: EtcdStudyModel = {
    name: metadata.name,
    question: (spec.question ?? "").trim(),
    seed: overrides.seed ?? String(spec.seed ?? ETCD_STUDY_DEFAULTS.seed),
    replications: overrides.replications ?? spec.replications ?? ETCD_STUDY_DEFAULTS.replications,
    axes: sweep.axes.map(({ name, values }) => ({ name, labels: values.map((value) => value.text) })),
    cells: variants,
    ...ranking,
  };
  return { study, objectives, problems };
}

/**
 * Reads the `vary` field and lists the study's variants, even if another part of the file is
 * invalid. Returns undefined if that field itself is invalid.
 */
function readSweep(
  document: YamlDocument,
  problems: Problems,
): { readonly axes: readonly Axis[]; readonly variants: readonly Variant[] } | undefined {
  const root: Place = { document, at: [] };
  // Schema errors in these fields are discarded here, because the check of the whole file has already
  // reported them.
  const fields = checkShape(
    etcdSweepSchema,
    childOf(document.data, "spec"),
    placeBelow(root, "spec"),
    new Problems(),
  );
  if (fields === undefined || !checkOneFormOfAxes(fields, root, problems)) return undefined;
  const { vary = {}, design = "factorial" } = fields;
  const varied: VariedDocument = {
    schema: z.strictObject({ spec: etcdVariantSchema }),
    data: document.data,
    noun: "study",
    examplePath: "spec.etcd.electionTimeout",
    fixedFields: ["question", "seed", "replications", "objectives"],
    columns: [...RESERVED_COLUMNS, ...OTHER_COLUMNS],
  };
  const { axes, place } = migratedAxes(fields, etcdVariantSchema, root, problems) ?? {
    axes: readAxes(vary, varied, root, problems),
    place: placeBelow(root, "spec", "vary"),
  };
  for (const [index, { name }] of axes.entries()) {
    const at = [Object.keys(vary)[index] ?? index];
    if (axes.findIndex((axis) => axis.name === name) < index) {
      addProblem(place, at, { message: "expected each axis to have a unique name", value: name }, problems);
    }
    if (RESERVED_COLUMNS.includes(name)) {
      const message = `expected a name that is not a column of the results (${RESERVED_COLUMNS.join(", ")})`;
      addProblem(place, at, { message, value: name }, problems);
    }
  }
  const variants = variantsOf(axes, design, place, problems);
  return problems.hasErrors ? undefined : { axes, variants };
}

function readVariant(
  document: YamlDocument,
  variant: Variant,
  overrides: EtcdStudyOverrides,
  problems: Problems,
): EtcdVariant | undefined {
  const fields = Object.entries(childOf(document.data, "spec") as object);
  const base = Object.fromEntries(fields.filter(([key]) => !Object.hasOwn(etcdSweepSchema.shape, key)));
  const settings = variant.settings.map((setting) => ({ ...setting, path: setting.path.slice(1) }));
  const place: Place = { document, at: ["spec"], writtenAt: writtenAt(settings) };
  const spec = withSettings(etcdVariantSchema, base, settings, (setting) => {
    const message = "expected a path that exists in the file";
    addProblem({ document, at: [] }, setting.writtenAt, { message }, problems);
  });
  const input = checkShape(etcdVariantSchema, spec, place, problems);
  if (input === undefined || problems.hasErrors) return undefined;
  checkEtcdVariant(input, place, problems);
  const identity = { name: variant.name, labels: variant.texts };
  const compiled = compileEtcdVariant(identity, input, overrides.horizonUs, place, problems);
  return problems.hasErrors ? undefined : compiled;
}

function readObjectives(
  { spec }: EtcdStudyInput,
  variants: readonly EtcdVariant[],
  document: YamlDocument,
  problems: Problems,
): Objective[] {
  const input = (spec.objectives ?? []).map((objective) => ({
    ...objective,
    of: objective.of ?? defaultSubject(objective.metric),
  }));
  checkObjectiveFields(
    input,
    (path, message, more) => addProblem({ document, at: ["spec"] }, path, { message, ...more }, problems),
    METRICS.EtcdStudy,
  );
  const subjects = variants.flatMap(({ clients, events }) => [
    ...clients.map(({ name }) => `client/${name}`),
    ...events.map(({ name }) => `event/${name}`),
  ]);
  const known = ["group", "clients", ...new Set(subjects)];
  // After an error, the variant that has the subject may be missing.
  for (const [index, { of }] of problems.hasErrors ? [] : input.entries()) {
    const pattern = namePattern(of);
    if (known.some((name) => pattern.test(name))) continue;
    const what = "the group, or a client or an event of this study";
    addUnknown({ document, at: ["spec"] }, ["objectives", index, "of"], { what, value: of, known }, problems);
  }
  return compileObjectives(input, METRICS.EtcdStudy);
}

function readRanking(
  { spec }: EtcdStudyInput,
  axes: readonly Axis[],
  document: YamlDocument,
  problems: Problems,
): Pick<EtcdStudyModel, "declaredMetrics" | "rankBy"> {
  const place: Place = { document, at: ["spec"] };
  const declared = declaredMetricsOf(spec, defaultSubject);
  for (const { name, path } of declared) {
    checkMetricName(
      name,
      path,
      (at, message, more) => addProblem(place, at, { message, ...more }, problems),
      METRICS.EtcdStudy,
    );
    if (name.of.endsWith("/*") && METRICS.EtcdStudy.find(name.metric) !== undefined)
      addProblem(
        place,
        path,
        { message: `expected "of", such as ${name.of.replace("*", "NAME")}` },
        problems,
      );
  }
  const { rankBy } = spec;
  const known = axes.map(({ name }) => name);
  if (rankBy !== undefined && !known.includes(rankBy))
    addUnknown(place, ["rankBy"], { what: "a parameter of vary", value: rankBy, known }, problems);
  return {
    ...(declared.length > 0 && { declaredMetrics: declared.map(({ name }) => name) }),
    ...(rankBy !== undefined && { rankBy }),
  };
}

/**
 * Returns the default `of` field of an objective. It is `group` (the whole etcd cluster) or `clients` (all
 * clients together) if the metric is measured for one of those. Otherwise it is a pattern that matches each
 * client or each event.
 */
function defaultSubject(name: string): string {
  const metric = METRICS.EtcdStudy.find(name);
  const prefixes = metric === undefined ? [] : subjectPrefixes(metric);
  return prefixes.find((prefix) => prefix === "group" || prefix === "clients") ?? `${prefixes[0]}/*`;
}
