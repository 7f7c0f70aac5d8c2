/**
 * The schema of `vary` and `design`, the fields with which a Study or an EtcdStudy defines its parameter
 * sweep. The field paths in `vary` are checked in variants.ts.
 */
import { z } from "zod";
import { oneOf, optional } from "../fields.ts";

const value = z.unknown().meta({ title: "value of the field" });
const values = z.array(value).min(1);
const settings = z.record(z.string().min(1), value);

const axis = z.union(
  [values, z.record(z.string().min(1), settings), z.strictObject({ path: z.string().min(1), values })],
  { error: "expected a list of values, a mapping of names to the fields that each sets, or path and values" },
);

export const varyFields = {
  vary: optional(
    z.record(z.string().min(1), axis),
    "The settings to vary, called axes. An entry usually maps the path of a field to a list of values, of which the first is the baseline. To name an axis yourself, map the name to an object with `path` and `values`. To change several fields together, map the name to named alternatives, each with the fields that it sets.",
    {},
  ),
  design: optional(
    oneOf(["factorial", "oneAtATime"]),
    "Which combinations of the values in `vary` are run. `factorial` runs every combination. `oneAtATime` runs the first value of every setting, and then changes one setting at a time.",
    "factorial",
  ),
};

export type AxisInput = z.infer<typeof axis>;
