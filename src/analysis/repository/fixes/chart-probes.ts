/**
 * Finds the values of a chart that decide fields of its output. Each candidate gets a marker of its own, and one render
 * shows which marker arrives in which field. Names only choose and order the candidates.
 */
import { isDeepEqual, isMapping, valueAt } from "../../../base/units/plain-data.js";
import type { YamlDocument, YamlPath } from "../../../kube/read/yaml-document.js";
import { withValue } from "../../check/fixes/edits.js";
import { listOf, textAt } from "../render/documents.js";
import { budgetCandidates, type Candidate, guessedCandidates, knownCandidates } from "./chart-candidates.js";
import { deepValue } from "./data.js";
import { counterpartOf, selects } from "./differences.js";
import type { Need } from "./origins.js";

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

/** Returns the assignments that meet each need, the deciding value first. A need without a value is absent. */
export async function findValues(
  chart: ProbedChart,
  needs: readonly Need[],
): Promise<Map<Need, Assignment[]>> {
  const found = new Map<Need, Assignment[]>();
  let failures = 0;
  const probe = async (start: unknown, candidates: readonly Candidate[], open: readonly Need[]) => {
    if (candidates.length === 0 || open.length === 0 || failures >= FAILURES_MAX) return;
    // The gaps keep a template that adds 1 to a marker from producing another one.
    const marked = candidates.map((candidate, index) => ({ ...candidate, marker: 23 + 7 * index }));
    const documents = await chart.render(marked.reduce(withMarker, start));
    for (const need of open) {
      const assignments = assignmentsFor(need, marked, documents);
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
    needs.filter((need) => !found.has(need) && !isForBudget(need) && !need.isNewObject);
  await probe(chart.values, knownCandidates(chart, openFields()), openFields());
  await probe(chart.values, guessedCandidates(chart, openFields()), openFields());
  // Many charts have a budget only with several replicas.
  const scaled = [...found.values()]
    .flat()
    .filter(({ value }) => typeof value === "number")
    .reduce((values, { path, value }) => withValue(values, path, value), chart.values);
  const budgets = needs.filter(isForBudget);
  await probe(scaled, budgetCandidates(chart, budgets), budgets);
  return found;
}

function isForBudget({ document, path, value, isNewObject }: Need): boolean {
  const isBudget = textAt(isNewObject ? value : document.data, "kind") === "PodDisruptionBudget";
  return isBudget && (isNewObject === true || (path.at(-1) === "maxUnavailable" && value !== undefined));
}

type Marked = Candidate & { readonly marker: number };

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
): Assignment[] | undefined {
  const markedWith = (shape: Candidate["shape"], value: unknown): Marked | undefined =>
    marked.find((one) => one.shape === shape && String(one.marker) === String(value));
  if (need.isNewObject) {
    const [candidate] = documents
      .filter(
        ({ data }) => textAt(data, "kind") === "PodDisruptionBudget" && selects(data, need.document.data),
      )
      .flatMap(({ data }) => markedWith("scalar", valueAt(data, ["spec", "maxUnavailable"])) ?? []);
    const value = valueAt(need.value, ["spec", "maxUnavailable"]);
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
    if (candidate !== undefined)
      return [{ path: [...candidate.path, ...rest], value: need.value }, ...(candidate.companions ?? [])];
  }
  return undefined;
}
