/** Chooses the values of a chart that are worth a marker. A wrong guess costs nothing but its marker. */
import { isDeepEqual, isMapping, valueAt } from "../../base/units/plain-data.ts";
import type { YamlPath } from "../../kube/read/yaml-document.ts";
import type { Assignment, ProbedChart } from "./chart-probes.ts";
import { dataIn, deepValue, entriesBelow, identityOf, isEmpty, isScalar } from "./data.ts";
import type { Need } from "./origins.ts";

export interface ValueCandidate {
  readonly path: YamlPath;
  readonly shape: "scalar" | "mapping" | "list";
  /** The values that must change with it, such as a switch. */
  readonly companions?: readonly Assignment[];
}

export const LIMITS = ["maxUnavailable", "minAvailable"] as const;
export type Limit = (typeof LIMITS)[number];

export const REPLICA_NAMES = /replica(?:s|Count)$|^instances$/i;

/** The fields that charts copy from their values, and what such values are called. `related` ones may serve as well. */
const FIELDS: readonly { field: RegExp; shape: ValueCandidate["shape"]; names: RegExp; related?: RegExp }[] =
  [
    { field: /^(?:replicas|instances)$/, shape: "scalar", names: REPLICA_NAMES },
    {
      field: /^topologySpreadConstraints$/,
      shape: "list",
      names: /spread/i,
      related: /spread|antiAffinity/i,
    },
    { field: /^tolerations$/, shape: "list", names: /tolerations$/i },
    { field: /affinity$/i, shape: "mapping", names: /affinity$/i, related: /affinity/i },
    { field: /^nodeSelector$/, shape: "mapping", names: /nodeSelector$/i },
    { field: /^(?:lifecycle|preStop)$/, shape: "mapping", names: /lifecycle|preStop/i },
    { field: /^(?:strategy|rollingUpdate)$/, shape: "mapping", names: /strategy$|^rollingUpdate$/i },
    { field: /^readinessProbe$/, shape: "mapping", names: /readiness/i },
    { field: /^terminationGracePeriodSeconds$/, shape: "scalar", names: /gracePeriod/i },
    { field: /^max(?:Surge|Unavailable)$/, shape: "scalar", names: /max(?:Surge|Unavailable)$/i },
    { field: /^priorityClassName$/, shape: "scalar", names: /priorityClassName$/i },
    { field: /^values(?:Object)?$/, shape: "mapping", names: /values(?:Object)?$/i },
  ];
/** No chart copies these as a whole. */
const STRUCTURE = /^(?:spec|template|metadata|containers)$/;
const BUDGET_NAMES = /^pdb$|disruptionBudget$/i;
/** A mapping with one of these keys probably holds the settings of a workload. */
const WORKLOAD_KEYS = /^(?:image|resources|replicas|replicaCount|nodeSelector|tolerations|affinity)$/;

/** Returns the existing values that have the name of a needed field, or the content that it has now. */
export function knownCandidates({ values }: ProbedChart, needs: readonly Need[]): ValueCandidate[] {
  const entries = entriesBelow(values);
  const named = fieldsOf(needs).flatMap(({ shape, names }) =>
    entries.flatMap(({ path, value }) =>
      names.test(String(path.at(-1))) && fits(value, shape) ? [{ path, shape }] : [],
    ),
  );
  const scalars = new Set(
    needs
      .map(({ document, path }) => deepValue(document.data, path))
      .filter(isScalar)
      .map(String),
  );
  const parents = [...new Set(needs.flatMap(({ document, path }) => parentsOf(document.data, path)))];
  const equal = entries.flatMap(({ path, value }): ValueCandidate[] => {
    if (isScalar(value)) return scalars.has(String(value)) ? [{ path, shape: "scalar" }] : [];
    const isCopied = isMapping(value) && !isEmpty(value) && parents.some((parent) => isPartOf(value, parent));
    return isCopied ? [{ path, shape: "mapping" }] : [];
  });
  return distinct([...named, ...equal]);
}

/** Returns the values that the templates may read although nothing sets them. */
export function guessedCandidates(chart: ProbedChart, needs: readonly Need[]): ValueCandidate[] {
  return distinct(
    fieldsOf(needs).flatMap(({ shape, names, keys }) =>
      unsetPaths(chart, needs, names, keys).map((path) => ({ path, shape })),
    ),
  );
}

/** Returns `limit` in each section for a PodDisruptionBudget, with the switch that enables the section. */
export function budgetCandidates(chart: ProbedChart, needs: readonly Need[], limit: Limit): ValueCandidate[] {
  const entries = entriesBelow(chart.values);
  const named = entries
    .filter(({ path, value }) => BUDGET_NAMES.test(String(path.at(-1))) && fits(value, "mapping"))
    .map(({ path }) => path);
  // Some charts have the limit among the other settings of the workload.
  const besideLimit = [...entries.map(({ path }) => path), ...valuesReadBy(templatesOf(chart, needs))]
    .filter((path) => LIMITS.some((key) => key === path.at(-1)) && !/strategy|rolling/i.test(path.join()))
    .map((path) => path.slice(0, -1));
  return distinct(
    [...named, ...unsetPaths(chart, needs, BUDGET_NAMES, []), ...besideLimit].map((section) => {
      const at = (key: string): unknown => valueAt(chart.values, [...section, key]);
      const isForBudget = /pdb|budget/i.test(String(section.at(-1)));
      const switches = ["enabled", "create"].filter((key) => isForBudget && at(key) === false);
      const companions = [
        ...switches.map((key) => ({ path: [...section, key], value: true })),
        ...LIMITS.filter((key) => key !== limit && at(key)).map((key) => ({
          path: [...section, key],
          value: undefined,
        })),
      ];
      return { path: [...section, limit], shape: "scalar", companions };
    }),
  );
}

/** Returns the values that are off, and whose names suggest that they add a PodDisruptionBudget. */
export function budgetSwitches({ values }: ProbedChart): YamlPath[] {
  return entriesBelow(values)
    .filter(
      ({ path, value }) =>
        value === false && /(?:pdb|disruptionBudget)s?\.?(?:enabled?|create)?$/i.test(path.join(".")),
    )
    .map(({ path }) => path);
}

/** Returns the values that a template reads, and whose names suggest that they have a say in the field. */
export function relatedValues(template: string, need: Need): YamlPath[] {
  const patterns = fieldsOf([need]).map(({ names, related }) => related ?? names);
  const paths = valuesReadBy(template).filter((path) =>
    path.some((step) => patterns.some((one) => one.test(step))),
  );
  return [...new Map(paths.map((path) => [identityOf(path), path])).values()];
}

function valuesReadBy(template: string): string[][] {
  return Array.from(template.matchAll(/\.Values\.([\w.]+)/g), ([, path = ""]) => path.split("."));
}

function templatesOf(chart: ProbedChart, needs: readonly Need[]): string {
  return [...new Set(needs.map(({ document }) => chart.templatesOf(document)))].join("\n");
}

function fieldsOf(needs: readonly Need[]) {
  const steps = [...new Set(needs.flatMap(({ path }) => path.map(String)))];
  return [...FIELDS, ...needs.filter(({ isOfScenario }) => isOfScenario).flatMap(namesakesOf)]
    .map((one) => ({ ...one, keys: steps.filter((step) => one.field.test(step)) }))
    .filter(({ keys }) => keys.length > 0);
}

/** Any other field, or one of its parents, may be copied from a value whose name ends like its own, as in `podAnnotations`. */
function namesakesOf({ document, path, value }: Need): typeof FIELDS {
  return path.flatMap((step, depth) => {
    const isKnown = FIELDS.some(({ field }) => field.test(String(step)));
    if (typeof step === "number" || isKnown || !/^\w+$/.test(step) || STRUCTURE.test(step)) return [];
    const content =
      (depth === path.length - 1 && value) || deepValue(document.data, path.slice(0, depth + 1));
    const shape = Array.isArray(content) ? "list" : isMapping(content) ? "mapping" : "scalar";
    return { field: new RegExp(`^${step}$`), shape, names: new RegExp(`${step}$`, "i") };
  });
}

/** `usual` has the names to try even if no template shows them, as those of a downloaded chart do not. */
function unsetPaths(chart: ProbedChart, needs: readonly Need[], names: RegExp, usual: readonly string[]) {
  const text = templatesOf(chart, needs);
  const isNamed = (name = ""): boolean => names.test(name);
  const mentioned = new Set(Array.from(text.matchAll(/\.(\w+)/g), ([, name = ""]) => name).filter(isNamed));
  if (text === "") for (const name of usual) mentioned.add(name);
  if (text === "" && usual.includes("replicas")) mentioned.add("replicaCount");
  const sections = entriesBelow(chart.values)
    .filter(({ value }) => isMapping(value) && Object.keys(value).some((key) => WORKLOAD_KEYS.test(key)))
    .map(({ path }) => path);
  return [
    ...valuesReadBy(text).filter((path) => isNamed(path.at(-1))),
    ...[[], ...sections].flatMap((section) => [...mentioned].map((name) => [...section, name])),
  ].filter((path) => valueAt(chart.values, path) === undefined);
}

function parentsOf(data: unknown, path: YamlPath): unknown[] {
  return path
    .map((_, depth) => deepValue(data, path.slice(0, depth)))
    .map((value) => (typeof value === "string" ? dataIn(value) : value))
    .filter(isMapping);
}

function fits(value: unknown, shape: ValueCandidate["shape"]): boolean {
  if (isEmpty(value) || value === "") return true;
  if (shape === "scalar") return isScalar(value) && typeof value !== "boolean";
  return shape === "list" ? Array.isArray(value) : isMapping(value);
}

function isPartOf(part: unknown, whole: unknown): boolean {
  if (!isMapping(part) || !isMapping(whole)) return isDeepEqual(part, whole);
  return Object.keys(part).every((key) => isPartOf(part[key], whole[key]));
}

function distinct(candidates: readonly ValueCandidate[]): ValueCandidate[] {
  return [...new Map(candidates.map((one) => [identityOf(one.path), one])).values()];
}
