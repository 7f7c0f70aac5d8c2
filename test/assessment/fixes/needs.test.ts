import { expect, it } from "vitest";
import { mainCauses } from "../../../src/assessment/fixes/needs.ts";
import type { CauseRow } from "../../../src/base/metrics/causes.ts";
import { partly } from "../../hand-made.ts";

it.each([
  [10, [1_000, 10]],
  [100, [100, 1_000]],
])("a cause that lasts and fails %i requests is ranked as in %j", (failedRequests, order) => {
  const causes = [
    partly<CauseRow>({ failedRequests, untilUs: 9, ongoing: true }),
    partly<CauseRow>({ failedRequests: 1_000, untilUs: 5 }),
  ];
  expect(mainCauses(causes).map((cause) => cause.failedRequests)).toEqual(order);
});
