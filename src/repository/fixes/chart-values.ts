/** Reads the values of a release: each layer by itself, and all of them as the templates see them. */
import { posix } from "node:path";
import { isMapping, valueAt } from "../../base/units/plain-data.ts";
import type { YamlDocument } from "../../kube/read/yaml-document.ts";
import { withSetValues } from "../set-values.ts";
import type { ChartSource, Release, Render, Values } from "../types.ts";
import type { ProbedChart } from "./chart-probes.ts";
import type { SourceFiles } from "./source-files.ts";

export type Layer = Values & { readonly data: unknown; readonly isDefault?: boolean };

const VALUES_TEMPLATE = `apiVersion: v1
kind: SeatrialValues
metadata: {name: values}
values: {{ toJson .Values }}
`;

/** Returns the layers in Helm's order, in which a later one overrides an earlier one. */
export function layersOf({ chart, values }: ChartSource, files: SourceFiles): Layer[] {
  const defaults = typeof chart === "string" ? files.canonical(posix.join(chart, "values.yaml")) : undefined;
  const own: Values[] =
    defaults && files.text(defaults) !== undefined ? [{ type: "file", file: defaults }] : [];
  const isSet = (one: Values): boolean => "assignment" in one;
  return [...own, ...values.filter((one) => !isSet(one)), ...values.filter(isSet)].map((one) => {
    if (one.type === "inline") return one;
    if (one.type !== "file") return { ...one, data: withSetValues({}, one.assignment) };
    const isDefault = files.canonical(one.file) === defaults;
    return { ...one, data: files.documents(one.file)[0]?.data, isDefault };
  });
}

export async function openChart(
  release: Release,
  source: ChartSource,
  files: SourceFiles,
  render: Render,
): Promise<ProbedChart> {
  // Only Helm knows the defaults of packaged dependencies, so an additional template prints all values.
  const printer =
    typeof source.chart === "string" && posix.join(source.chart, "templates/seatrial-values.yaml");
  const { documents = [] } = printer
    ? await render({ ...source, overrides: [] }, new Map([[printer, VALUES_TEMPLATE]]))
    : {};
  const printed = documents.find(({ data }) => valueAt(data, ["kind"]) === "SeatrialValues");
  const layers = layersOf(source, files).map(({ data }) => data);
  // A schema would reject the markers. It still applies when a fix is verified.
  const schemas = [...release.files].filter((file) => file.endsWith("values.schema.json"));
  const edited = new Map(schemas.map((file) => [file, "{}"]));
  const helpers = [...release.files].filter((file) =>
    /\/templates\/.*(?:\.tpl$|budget|pdb)/i.test(`/${file}`),
  );
  return {
    values: valueAt(printed?.data, ["values"]) ?? layers.reduce(merged, {}),
    templatesOf: ({ file }: YamlDocument) =>
      files.text(file) === undefined ? "" : [file, ...helpers].map(files.text).join("\n"),
    render: async (data) => {
      const values = source.values.filter((one) => !("assignment" in one));
      const probe: Values = { type: "inline", data: isMapping(data) ? data : {} };
      return (await render({ ...source, values: [...values, probe] }, edited)).documents;
    },
  };
}

function merged(lower: unknown, upper: unknown): unknown {
  if (!isMapping(lower) || !isMapping(upper)) return upper === undefined ? lower : upper;
  return Object.fromEntries(
    Object.keys({ ...lower, ...upper }).map((key) => [key, merged(lower[key], upper[key])]),
  );
}
