/** Each pod may use one core. After the loss of a centre, four of the six are left. */

import { expect, it } from "vitest";
import { resultOf } from "./challenge/support.ts";
import { shopOf } from "./states/shops.ts";

const LOSS = {
  replications: 1,
  failures: [{ kind: "power", scope: { centre: "a" }, at: "3m" }],
  horizon: "18m",
};

// A queue of 20 refuses between 0.1 % and 1 % of the requests at 90 % of its capacity, and hardly any at 60 %.
it.each([
  [3.6, false],
  [2.4, true],
])("with %d cores of work, replacements that stay Pending are a minor matter: %s", async (cores, isMinor) => {
  const { answer } = await resultOf(shopOf([{ name: "web", replicas: 6, cores }], LOSS), {
    challenge: false,
  });
  expect(answer.verdict.status === "warn").toBe(!isMinor);
});

it("names the LimitRange whose default limits the survivors", async () => {
  const limits = [{ type: "Container", default: { cpu: "1" } }];
  const range = { apiVersion: "v1", kind: "LimitRange", metadata: { name: "defaults" }, spec: { limits } };
  const { workload, ...spec } = shopOf([{ name: "web", replicas: 6, cores: 4.8 }], LOSS);
  const withRange = { ...spec, workload: { ...workload, objects: [range, ...workload.objects] } };
  const { answer } = await resultOf(withRange, { challenge: false });
  expect(JSON.stringify(answer)).toMatch(/CPU limit above 1, .* LimitRange/);
});
