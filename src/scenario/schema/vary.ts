/**
 * The schema of `vary` and `design`, the fields with which a Study or an EtcdStudy defines its parameter
 * sweep. The field paths in `vary` are checked in variants.ts.
 */
import { z } from "zod";
import { oneOf, optional } from "../fields.js";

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
    "The axes of the sweep. A key is the path of a field, with a list of its values, the baseline first. Or it is a name of your own, with either `path` and `values`, or a mapping of labels to the fields that each one sets.",
    {},
  ),
  design: optional(
    oneOf(["factorial", "oneAtATime"]),
    "factorial runs every combination of values. oneAtATime runs the baseline, and then each other value alone.",
    "factorial",
  ),
};

export type AxisInput = z.infer<typeof axis>;
