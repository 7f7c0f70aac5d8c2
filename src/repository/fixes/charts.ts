/** Traces fields of a chart's output to its values, and those to the layers that set them. */
import { isDeepEqual, textAt, valueAt } from "../../base/units/plain-data.ts";
import { listText } from "../../base/words.ts";
import { formatPath } from "../../kube/read/field.ts";
import { isBaseOf } from "../discovery/values-layers.ts";
import type { ChartSource, Release } from "../types.ts";
import { REPLICA_NAMES, relatedValues } from "./chart-candidates.ts";
import { type Assignment, findValues, type OwnBudget } from "./chart-probes.ts";
import { type Layer, layersOf, openChart } from "./chart-values.ts";
import { deepValue, entriesBelow, isEmpty, isScalar } from "./data.ts";
import { type Need, type Origin, type Place, together } from "./origins.ts";
import type { TraceContext } from "./trace.ts";

/** An origin that may depend on those of fields in deployers, which are traced for all releases at once. */
export type Pending = (upward: ReadonlyMap<Need, Origin>) => Origin;

const RELATED_MAX = 3;

/** Adds the fields of deployers that the result depends on to `upward`. */
export async function traceChart(
  release: Release,
  source: ChartSource,
  needs: readonly Need[],
  context: TraceContext,
  upward: Need[],
): Promise<[Need, Pending][]> {
  const chart = await openChart(release, source, context.files, context.render);
  const found = await findValues(chart, needs);
  const layers = layersOf(source, context.files);
  return needs.map((need) => {
    const assignments = found.assignments.get(need);
    if (assignments === undefined) {
      const obstacle = need.isNewObject
        ? noObjectText(need, found.ownBudgets.get(need.document))
        : noValueText(need, context.files.text(need.document.file) ?? "");
      return [need, () => ({ routes: [], obstacle })];
    }
    const excluded = setsMinAvailable(need) ? layersBelowReplicas(layers, context) : [];
    const parts = assignments.map((one) => traceValue(one, layers, excluded, context, upward));
    return [need, (known) => together(parts.map((part) => part(known)))];
  });
}

function noObjectText({ document, value }: Need, own: OwnBudget | undefined): string {
  if (own === undefined)
    return `No value of the chart adds this ${textAt(value, "kind")}. Add it beside ${document.file}.`;
  return own.enabledBy === undefined
    ? `With several replicas, the chart has its own PodDisruptionBudget. Its limit is in ${own.budget.file}.`
    : `The chart's value ${formatPath(own.enabledBy)} adds a PodDisruptionBudget with another limit. Set it by hand, and check again.`;
}

function noValueText(need: Need, template: string): string {
  const { document, path } = need;
  const missing = path.find((_, depth) => deepValue(document.data, path.slice(0, depth + 1)) === undefined);
  const [field, place] = [missing ?? path.at(-1), `${document.file}:${document.positionOf(path).line}`];
  const related = relatedValues(template, need).slice(0, RELATED_MAX).map(formatPath);
  if (related.length === 0) return `No value of the chart sets ${field}. Change the template ${place}.`;
  return `No value of the chart is copied to ${field}, but the template reads ${listText(related)}. Try ${related.length === 1 ? "that value" : "those values"} before you change ${place}.`;
}

function setsMinAvailable({ path, value, isNewObject }: Need): boolean {
  if (isNewObject) return valueAt(value, ["spec", "minAvailable"]) !== undefined;
  return path.at(-1) === "minAvailable" && value !== undefined;
}

/**
 * Returns the layers below the last one that sets replicas. Other releases read them with fewer replicas, so a
 * `minAvailable` there could block their drains. The release's last own values are exempt, since only `--set` follows.
 */
function layersBelowReplicas(layers: readonly Layer[], context: TraceContext): Layer[] {
  const index = layers.findLastIndex(({ data }) =>
    entriesBelow(data).some(({ path }) => REPLICA_NAMES.test(String(path.at(-1)))),
  );
  const lastOwn = layers.findLast((layer) => takesNewValues(layer, context));
  return layers.slice(0, Math.max(0, index)).filter((layer) => layer !== lastOwn);
}

/** A file that Git ignores or that is encrypted is for secrets, and a Secret's values are written nowhere. */
function takesNewValues(layer: Layer, { files }: TraceContext): boolean {
  if (layer.type === "inline") return layer.writtenIn !== undefined;
  return layer.type === "file" && !layer.isDefault && files.whyHidden(layer.file) === undefined;
}

/** Whether releases without the `later` layer may have the file too. Its name decides, unless a search has found none. */
function mayServeOthers(file: string, later: Layer, { files, soleValues = [] }: TraceContext): boolean {
  if (later.type !== "file") return isBaseOf(file, undefined);
  const isSole = [file, later.file].every((path) => soleValues.includes(files.canonical(path)));
  return !isSole && isBaseOf(file, later.file);
}

/** The value is not written to the `excluded` layers. */
function traceValue(
  assignment: Assignment,
  layers: readonly Layer[],
  excluded: readonly Layer[],
  context: TraceContext,
  upward: Need[],
): Pending {
  const { path, value } = assignment;
  // A layer replaces a list as a whole, so only the last one with the list can change an item.
  const listDepth = path.findIndex((step) => typeof step === "number");
  const has = ({ data }: Layer): boolean =>
    valueAt(data, listDepth < 0 ? path : path.slice(0, listDepth)) !== undefined;
  const decider = layers.findLast(has);
  const above = listDepth >= 0 ? [] : layers.slice(decider ? layers.lastIndexOf(decider) + 1 : 0).reverse();
  // The `set` of a scenario is not deployed, so it is the last place for a value that it does not decide.
  const inScenario = above.filter((layer) => {
    const document = layer.type === "inline" ? layer.writtenIn?.document : undefined;
    return context.originInScenario && document && context.releaseOf(document) === undefined;
  });
  const own = above.filter((layer) => takesNewValues(layer, context) && !inScenario.includes(layer));
  const isInUse = ({ type, data }: Layer): boolean => type === "file" || !isEmpty(data);
  // The chart's values.yaml also has readers that the check does not know, such as the users of a published chart.
  const isShared = (layer: Layer): boolean =>
    layer.type === "file" &&
    (layer.isDefault === true
      ? !context.files.isChecked(layer.file) || (own.some(isInUse) && context.readersOf(layer.file) < 2)
      : !context.files.isChecked(layer.file) &&
        own.filter(isInUse).some((later) => mayServeOthers(layer.file, later, context)));
  const first = decider ?? (own.some(isInUse) ? undefined : layers.find(({ isDefault }) => isDefault));
  const order = [
    ...(first === undefined || (isShared(first) && own.length > 0) ? [] : [first]),
    ...own.filter(isInUse),
    ...own.filter((layer) => !isInUse(layer)),
    ...inScenario,
  ].filter((layer) => !excluded.includes(layer));
  const inLayer = (layer: Layer): Pending => {
    // Null removes what a lower layer or a dependency sets.
    const isOnlySetter = layer === decider && layers.filter(has).length === 1;
    return traceLayer(layer, { path, value: value ?? (isOnlySetter ? undefined : null) }, context, upward);
  };
  const pending = new Map(
    [...new Set([...(decider ? [decider] : []), ...order])].map((one) => [one, inLayer(one)]),
  );
  const named = (place: Place): Place => ({ ...place, value: place.value ?? formatPath(path) });
  return (known) => {
    const origins = order.flatMap((layer) => pending.get(layer)?.(known) ?? []);
    const editable = origins.find(({ routes }) => routes.length > 0) ?? origins.find((one) => one.place);
    const place = (decider && pending.get(decider)?.(known).place) ?? editable?.place;
    return {
      place: place && named(place),
      value: `${decider && "assignment" in decider ? `--${decider.type} ` : ""}${formatPath(path)}`,
      routes: origins.flatMap(({ routes }) =>
        routes.map((one) => ({ ...one, places: one.places.map(named) })),
      ),
      obstacle:
        origins.find(({ obstacle }) => obstacle)?.obstacle ??
        `Set ${formatPath(path)} in the values of the release, which has no values file that can be edited.`,
    };
  };
}

function traceLayer(
  layer: Layer,
  { path, value }: Assignment,
  context: TraceContext,
  upward: Need[],
): Pending {
  if (layer.type === "file")
    return () => context.files.originOf({ op: "set", file: layer.file, document: 0, path, value });
  const name = formatPath(path);
  const { document, path: start = [] } = layer.writtenIn ?? {};
  if (document === undefined) {
    const holder =
      layer.type === "inline"
        ? "A source that is not edited, such as a Secret or a pipe,"
        : `--${layer.type}`;
    return () => ({ routes: [], obstacle: `${holder} decides ${name}. Change it there.` });
  }
  const holder = { release: context.releaseOf(document), document };
  const written = String(deepValue(document.data, start));
  const isWhole = written.startsWith(`${name}=`);
  const need: Need =
    layer.type === "inline"
      ? { ...holder, path: [...start, ...path], value }
      : { ...holder, path: start, value: `${isWhole ? `${name}=` : ""}${value}` };
  upward.push(need);
  const canWrite =
    layer.type === "inline" ||
    (isScalar(value) && entriesBelow(layer.data).filter((one) => isScalar(one.value)).length === 1);
  // The template of an ApplicationSet has a variable where the release has the value.
  const isVariable =
    layer.type === "inline"
      ? !isDeepEqual(deepValue(document.data, need.path), deepValue(layer.data, path))
      : !layer.assignment.endsWith(written);
  return (known) => {
    const { place, routes = [], obstacle } = known.get(need) ?? {};
    if (isVariable) return { place, routes: [], obstacle: `A variable decides ${name}. Change it there.` };
    if (!canWrite) return { place, routes: [], obstacle: `A parameter decides ${name}. Change it there.` };
    return { place, routes, obstacle: obstacle && `The value is ${name}. ${obstacle}` };
  };
}
