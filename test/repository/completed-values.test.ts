import { expect, it } from "vitest";
import { completedValues } from "../../src/repository/completed-values.ts";
import type { ChartSource, Rendered } from "../../src/repository/types.ts";
import { partly } from "../hand-made.ts";

const TEXT = expect.any(String);

/** Each of `failures` has the values that one render misses. The next render succeeds. */
it.each<[string, string[][], object]>([
  [
    "fills values one after another, and a port with a number",
    [["db.host"], ["db.port"]],
    { db: { host: TEXT, port: 8080 } },
  ],
  ["leaves a value that may decide a finding", [["replicaCount", "host"], ["replicaCount"]], { host: TEXT }],
  ["drops a placeholder that causes another error", [["hosts", "token"], []], { token: TEXT }],
  ["drops a placeholder that does not help", [["host"], ["host"]], {}],
])("the completion of a chart's values %s", async (_, failures, expected) => {
  const { placeholders } = await completedValues(partly<ChartSource>({ values: [] }), async () => {
    const missingValues = failures.shift();
    return partly<Rendered>(missingValues ? { failure: "helm failed", missingValues } : {});
  });
  expect(placeholders).toEqual(expected);
});
