/** The schema of `spec.data`: data that must survive a failure, and how it is replicated. */
import { z } from "zod";
import { oneOf, optional } from "../fields.js";
import { duration, name, positiveDuration, positiveRate } from "../scalars.js";

const copies = z.strictObject({
  from: name.describe("The centre that takes the writes."),
  to: name.describe("The centre with the copy."),
  mode: oneOf(["sync", "semiSync", "async"]).describe(
    "sync: a write is acknowledged when the copy has it, and waits where the copy is not reached. semiSync: it waits for `timeout`, then the source goes on alone. async: it is acknowledged at once.",
  ),
  lag: optional(duration, "async: the copy is so far behind.", "1s"),
  timeout: optional(positiveDuration, "semiSync: MySQL's rpl_semi_sync_source_timeout.", "10s"),
});

export const dataItem = z
  .strictObject({
    of: z
      .string()
      .min(1)
      .describe(
        "`etcd`, whose members are its copies, or kind/namespace/name of the workload whose data it is.",
      ),
    copies: optional(
      z.union([copies, z.array(copies).min(1)], { error: "expected {from, to, mode}, or a list of them" }),
      "One copy or several, of the same source. Not for etcd.",
    ),
    writes: positiveRate.describe("Acknowledged writes."),
  })
  .refine(({ of, copies: input }) => (of === "etcd") === (input === undefined), {
    error: "expected copies for all data but etcd's",
  });

export type DataInput = z.infer<typeof dataItem>;
