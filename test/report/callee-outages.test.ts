import { describe, expect, it } from "vitest";
import type { CauseRow } from "../../src/base/metrics/causes.ts";
import { SECOND } from "../../src/base/units/time.ts";
import { calleeDowntimes } from "../../src/report/data/callee-outages.ts";

const GRAPH = new Map([
  ["web", ["api", "search"]],
  ["api", ["auth"]],
  ["auth", ["cache"]],
  ["cache", []],
  ["search", []],
  ["admin", ["api"]],
]);

/** Requests fail from 100 s on, for `seconds`. */
function failed(via: string | undefined, seconds: number, fields: Partial<CauseRow> = {}): CauseRow {
  return {
    of: "web",
    via,
    kind: "nodeFailure",
    object: "deployment/default/any",
    effect: "deadEndpoint",
    failure: "loss",
    fromUs: 100 * SECOND,
    untilUs: (100 + seconds) * SECOND,
    ongoing: false,
    failedRequests: 1,
    ...fields,
  };
}

function outagesOfApi(causes: CauseRow[], users = ["web"]): string[] {
  const backends = Object.fromEntries(users.map((name) => [name, []]));
  return calleeDowntimes("api", { causes, backends }, GRAPH).map(({ kind, seconds }) => `${kind} ${seconds}`);
}

describe("the outage of a Service that is only called", () => {
  const ongoing = { ongoing: true };
  it.each([
    [
      "lasts as long as that of an indirect dependency",
      [failed("api", 50), failed("cache", 360)],
      ["measured 360"],
    ],
    [
      "has no end if that of a dependency has none",
      [failed("api", 50), failed("cache", 900, ongoing)],
      ["ongoing 900"],
    ],
    ["leaves out what only its caller needs", [failed("api", 50), failed("search", 360)], ["measured 50"]],
    ["is measured if its caller is back first", [failed("api", 50), failed(undefined, 40)], ["measured 50"]],
    ["is a bound if its caller is back later", [failed("api", 50), failed(undefined, 480)], ["atMost 480"]],
    ["is a bound while an ingress controller is down", [failed("ingress", 70)], ["atMost 70"]],
    [
      "is unknown if its caller stays down",
      [failed("api", 50), failed(undefined, 900, ongoing)],
      ["unknown 900"],
    ],
    [
      "includes a period that continues it without naming the failure",
      [failed("api", 50), failed("auth", 90, { failure: undefined })],
      ["measured 90"],
    ],
    [
      "leaves out a cause that was there before",
      [failed("api", 50), failed("auth", 90, { failure: undefined, fromUs: 0 })],
      ["measured 50"],
    ],
    [
      "ends at a recovery, after which another one can begin",
      [failed("api", 50), failed("api", 350, { fromUs: 447 * SECOND })],
      ["measured 50", "measured 3"],
    ],
    [
      "is not prolonged by a dip of its caller at the repair",
      [failed("api", 371), failed(undefined, 501, { fromUs: 580 * SECOND })],
      ["measured 371", "atMost 21"],
    ],
    [
      "includes a pause that is too short for a recovery",
      [failed("api", 50), failed("api", 90, { fromUs: 179 * SECOND })],
      ["measured 90"],
    ],
    ["leaves out requests that fail without a failure", [failed("api", 50, { failure: undefined })], []],
  ])("%s", (_, causes, expected) => {
    expect(outagesOfApi(causes)).toEqual(expected);
  });

  it("is measured through another caller that works", () => {
    const causes = [failed(undefined, 900, ongoing), failed("api", 50, { of: "admin" })];
    expect(outagesOfApi(causes, ["web", "admin"])).toEqual(["measured 50"]);
  });
});
