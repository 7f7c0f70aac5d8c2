/**
 * Finds the values of a chart that decide fields of its output. Each candidate gets a marker of its own, and one render
 * shows which marker arrives in which field. Names only choose and order the candidates.
 */
import { isDeepEqual, isMapping, textAt, valueAt, withValue } from "../../base/units/plain-data.ts";
import type { YamlDocument, YamlPath } from "../../kube/read/yaml-document.ts";
import { listOf } from "../render/documents.ts";
import {
  budgetCandidates,
  budgetSwitches,
  guessedCandidates,
  knownCandidates,
  LIMITS,
  type Limit,
  type ValueCandidate,
} from "./chart-candidates.ts";
import { deepValue, differingPaths, withDeepValue } from "./data.ts";
import { counterpartOf, selects } from "./differences.ts";
import type { Need } from "./origins.ts";

/** A value of a chart, and what it must be. Undefined removes it. */
export interface Assignment {
  readonly path: YamlPath;
  readonly value: unknown;
}

export interface ProbedChart {
  /** All values of the release, merged. */
  readonly values: unknown;
  /** The text of the templates that may have produced a document. */
  templatesOf(document: YamlDocument): string;
  /** Renders the release with other values. The list is empty if that fails. */
  render(values: unknown): Promise<readonly YamlDocument[]>;
}

const MARKER_KEY = "seatrialMarker";
/** A chart may reject a marker. The candidates are then halved, until this many renders have failed. */
const FAILURES_MAX = 12;
const SWITCHES_MAX = 12;

export interface FoundValues {
  /** The assignments that meet each need, the deciding value first. A need without a value is absent. */
  readonly assignments: ReadonlyMap<Need, Assignment[]>;
  /** For a workload whose budget no value sets as needed, the one that the chart can render. */
  readonly ownBudgets: ReadonlyMap<YamlDocument, OwnBudget>;
}

export interface OwnBudget {
  readonly budget: YamlDocument;
  /** It is undefined if the budget comes with the replicas. */
  readonly enabledBy: YamlPath | undefined;
}

export async function findValues(chart: ProbedChart, needs: readonly Need[]): Promise<FoundValues> {
  const found = new Map<Need, Assignment[]>();
  let failures = 0;
  const probe = async (start: unknown, candidates: readonly ValueCandidate[], open: readonly Need[]) => {
    if (candidates.length === 0 || open.length === 0 || failures >= FAILURES_MAX) return;
    // The gaps keep a template that adds 1 to a marker from producing another one.
    const marked = candidates.map((candidate, index) => ({ ...candidate, marker: 23 + 7 * index }));
    const documents = await chart.render(marked.reduce(withMarker, start));
    for (const need of open) {
      const assignments = assignmentsFor(need, marked, documents, chart.values);
      if (assignments !== undefined) found.set(need, assignments);
    }
    const hidden = open.filter((need) => !found.has(need) && !counterpartOf(need.document, documents));
    if (hidden.length === 0) return;
    failures += 1;
    const half = candidates.length >> 1;
    for (const part of half === 0 ? [] : [candidates.slice(0, half), candidates.slice(half)])
      await probe(
        start,
        part,
        hidden.filter((need) => !found.has(need)),
      );
  };
  const openFields = (): Need[] =>
    needs.filter((need) => !found.has(need) && limitOf(need) === undefined && !need.isNewObject);
  await probe(chart.values, knownCandidates(chart, openFields()), openFields());
  await probe(chart.values, guessedCandidates(chart, openFields()), openFields());
  // Many charts have a budget only with several replicas.
  const scaled = [...found.values()]
    .flat()
    .filter(({ value }) => typeof value === "number")
    .reduce((values, { path, value }) => withValue(values, path, value), chart.values);
  const openBudgets = (): Need[] => {
    const budgets = needs.filter((need) => limitOf(need) !== undefined);
    return budgets.filter(
      ({ document }) => !budgets.some((one) => one.document === document && found.has(one)),
    );
  };
  for (const limit of LIMITS) {
    const budgets = openBudgets().filter((need) => limitOf(need) === limit);
    await probe(scaled, budgetCandidates(chart, budgets, limit), budgets);
  }
  const newBudgets = openBudgets().filter(({ isNewObject }) => isNewObject);
  const ownBudgets = await findOwnBudgets(chart, scaled, newBudgets);
  for (const need of newBudgets) {
    const { budget, enabledBy } = ownBudgets.get(need.document) ?? {};
    const isAsNeeded = LIMITS.every(
      (key) => valueAt(budget?.data, ["spec", key]) === valueAt(need.value, ["spec", key]),
    );
    if (enabledBy !== undefined && isAsNeeded) found.set(need, [{ path: enabledBy, value: true }]);
  }
  return { assignments: found, ownBudgets };
}

/** Returns the field of a PodDisruptionBudget that the need sets. */
function limitOf({ document, path, value, isNewObject }: Need): Limit | undefined {
  if (textAt(isNewObject ? value : document.data, "kind") !== "PodDisruptionBudget") return undefined;
  if (isNewObject) return LIMITS.find((key) => valueAt(value, ["spec", key]) !== undefined);
  return path.at(-1) === "maxUnavailable" && value !== undefined ? "maxUnavailable" : undefined;
}

/** A switch cannot hold a marker, so each one needs a render of its own. */
async function findOwnBudgets(chart: ProbedChart, values: unknown, needs: readonly Need[]) {
  const found = new Map<YamlDocument, OwnBudget>();
  for (const enabledBy of [undefined, ...budgetSwitches(chart).slice(0, SWITCHES_MAX)]) {
    const open = needs.filter(({ document }) => !found.has(document));
    if (open.length === 0) break;
    const documents = await chart.render(enabledBy ? withValue(values, enabledBy, true) : values);
    for (const { document } of open) {
      const [budget] = budgetsOf(document, documents);
      if (budget !== undefined) found.set(document, { budget, enabledBy });
    }
  }
  return found;
}

function budgetsOf(workload: YamlDocument, documents: readonly YamlDocument[]): YamlDocument[] {
  return documents.filter(
    ({ data }) => textAt(data, "kind") === "PodDisruptionBudget" && selects(data, workload.data),
  );
}

type Marked = ValueCandidate & { readonly marker: number };

function withMarker(values: unknown, { path, shape, marker, companions = [] }: Marked): unknown {
  const start = companions.reduce((data, one) => withValue(data, one.path, one.value ?? null), values);
  if (shape === "mapping") return withValue(start, [...path, MARKER_KEY], marker);
  if (shape === "list") return withValue(start, path, [{ maxSkew: marker }]);
  return withValue(start, path, typeof valueAt(values, path) === "string" ? `${marker}` : marker);
}

function assignmentsFor(
  need: Need,
  marked: readonly Marked[],
  documents: readonly YamlDocument[],
  values: unknown,
): Assignment[] | undefined {
  const markedWith = (shape: ValueCandidate["shape"], value: unknown): Marked | undefined =>
    marked.find((one) => one.shape === shape && String(one.marker) === String(value));
  if (need.isNewObject) {
    const limit = ["spec", limitOf(need) ?? ""];
    const [candidate] = budgetsOf(need.document, documents).flatMap(
      ({ data }) => markedWith("scalar", valueAt(data, limit)) ?? [],
    );
    const value = valueAt(need.value, limit);
    return candidate && [{ path: candidate.path, value }, ...(candidate.companions ?? [])];
  }
  const data = counterpartOf(need.document, documents)?.data;
  for (let depth = need.path.length; depth > 0; depth--) {
    const [field, rest] = [need.path.slice(0, depth), need.path.slice(depth)];
    const value = deepValue(data, field);
    if (isDeepEqual(value, deepValue(need.document.data, field))) continue;
    const candidate =
      markedWith("mapping", deepValue(data, [...field, MARKER_KEY])) ??
      (isMapping(value) ? undefined : markedWith("scalar", value)) ??
      listOf(value).flatMap((item) => markedWith("list", valueAt(item, ["maxSkew"])) ?? [])[0];
    if (candidate === undefined) continue;
    const path = [...candidate.path, ...rest];
    // The items before the marker are the template's own.
    const ownCount =
      candidate.shape === "list" && rest.length === 0
        ? listOf(value).findIndex((item) => markedWith("list", valueAt(item, ["maxSkew"])))
        : 0;
    const rendered = listOf(deepValue(need.document.data, need.path)).slice(ownCount);
    const written = Array.isArray(need.value)
      ? asWritten(need.value.slice(ownCount), rendered, listOf(valueAt(values, path)))
      : need.value;
    return [{ path, value: written }, ...(candidate.companions ?? [])];
  }
  return undefined;
}

/** Keeps the existing items of a list as the values have them: without what the template adds or fills in. */
function asWritten(
  wanted: readonly unknown[],
  rendered: readonly unknown[],
  written: readonly unknown[],
): readonly unknown[] {
  if (written.length !== rendered.length) return wanted;
  return wanted.map((item, index) => {
    const same = rendered.findIndex((one) => isDeepEqual(one, item));
    if (same >= 0) return written[same];
    if (!isMapping(item) || !isMapping(written[index])) return item;
    return differingPaths(rendered[index], item).reduce<unknown>(
      (data, path) => withDeepValue(data, path, valueAt(item, path)),
      written[index],
    );
  });
}
