/**
 * Reads the field `sweep`, which an EtcdStudy of release 0.1.0 has instead of `vary`, into the same axes.
 *
 * For example, `sweep: [{ path: etcd.preVote, values: [true, false] }]` means `vary: { spec.etcd.preVote: [true, false] }`.
 */
import { z } from "zod";
import { closestOf } from "../base/spelling.ts";
import type { Problems } from "../kube/read/problems.ts";
import type { YamlPath } from "../kube/read/yaml-document.ts";
import { optional, withExactlyOneOf } from "../scenario/fields.ts";
import { name } from "../scenario/scalars.ts";
import { parsePath } from "../scenario/settings.ts";
import { addProblem, findField, type Place, placeBelow } from "../scenario/shape.ts";
import { type Axis, checkDistinct, listAxis } from "../scenario/variants.ts";

const setting = z.record(z.string().min(1), z.unknown());

const sweepAxis = withExactlyOneOf(
  z.strictObject({
    name: optional(name, "The name of the axis in results. Default: the last part of `path`."),
    path: optional(
      z.string({ error: "expected the path of a field below spec" }).min(1),
      "The path of a field below spec, such as etcd.electionTimeout or network.links[0].oneWay.",
    ),
    values: optional(z.array(z.unknown()).min(1), "With `path`: the values of the field."),
    variants: optional(
      z
        .array(
          z.strictObject({
            name: z
              .string({ error: "expected text (quote numbers)" })
              .min(1)
              .describe("The label of the variant in results."),
            set: optional(setting, "The values to set, keyed by their paths below spec.", {}),
          }),
        )
        .min(1),
      "Named variants that each set several fields. Use them instead of `path` and `values`.",
    ),
  }),
  ["path", "variants"],
)
  .refine((value) => (value.path === undefined) === (value.values === undefined), {
    error: "expected path and values together",
  })
  .meta({ dependentRequired: { path: ["values"], values: ["path"] } });

type SweepAxis = z.infer<typeof sweepAxis>;

/** They are part of the schema of `spec`. */
export const FORMER_VARY_FIELDS = {
  sweep: z.array(sweepAxis).meta({ description: "Deprecated: use vary.", deprecated: true }).optional(),
};

interface VaryFields {
  readonly vary?: unknown;
  readonly sweep?: readonly SweepAxis[] | undefined;
}

/** Returns false, and adds an error, if the study gives its axes in both forms. `root` points to the root of the document. */
export function checkOneFormOfAxes({ vary, sweep }: VaryFields, root: Place, problems: Problems): boolean {
  if (vary === undefined || sweep === undefined) return true;
  addProblem(root, ["spec", "sweep"], { message: "expected only vary, which replaces sweep" }, problems);
  return false;
}

/** Returns the axes and where they are written, or undefined if the study needs no migration. `spec` is the schema of a variant. */
export function migratedAxes(
  { sweep }: VaryFields,
  spec: z.ZodType,
  root: Place,
  problems: Problems,
): { readonly axes: Axis[]; readonly place: Place } | undefined {
  return sweep && { axes: axesOf(sweep, spec, root, problems), place: placeBelow(root, "spec", "sweep") };
}

function axesOf(input: readonly SweepAxis[], spec: z.ZodType, place: Place, problems: Problems): Axis[] {
  return input.map((axis, index) => {
    const at = ["spec", "sweep", index];
    if (axis.path !== undefined) {
      const path = fieldPath(axis.path, spec, [...at, "path"], place, problems);
      const name = axis.name ?? String(path?.at(-1) ?? axis.path);
      return listAxis(name, path, axis.values ?? [], [...at, "values"], place, problems);
    }
    const values = (axis.variants ?? []).map(({ name, set = {} }, variant) => ({
      label: name,
      text: name,
      settings: Object.entries(set).flatMap(([key, value]) => {
        const writtenAt = [...at, "variants", variant, "set", key];
        const path = fieldPath(key, spec, writtenAt, place, problems);
        return path === undefined ? [] : [{ path, value, writtenAt }];
      }),
    }));
    checkDistinct(values, [...at, "variants"], place, problems);
    return { name: axis.name ?? "variant", values };
  });
}

/**
 * Parses a field path in `sweep`, which is relative to `spec`. Returns the path from the root of the
 * document. If the schema has no such field, it reports an error and returns undefined.
 */
function fieldPath(
  text: string,
  spec: z.ZodType,
  at: YamlPath,
  place: Place,
  problems: Problems,
): YamlPath | undefined {
  const path = parsePath(text);
  if (path === undefined || path[0] === "sweep") {
    const message = 'expected the path of a field below spec, such as "etcd.electionTimeout"';
    addProblem(place, at, { message, value: text }, problems);
    return undefined;
  }
  const { exists, depth, known } = findField(spec, path);
  if (exists) return ["spec", ...path];
  const nearest = closestOf(String(path[depth]), known);
  const suggestion =
    nearest === undefined || !path.slice(0, depth).every((step) => typeof step === "string")
      ? undefined
      : path.with(depth, nearest).join(".");
  addProblem(
    place,
    at,
    { message: "expected the path of a field below spec", value: text, suggestion },
    problems,
  );
  return undefined;
}
