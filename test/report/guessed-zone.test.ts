/** A cause does not state the single zone that `init` gives an external store as a fact. */

import { describe, expect, it } from "vitest";
import type { CauseRow } from "../../src/base/metrics/causes.ts";
import { SECOND } from "../../src/base/units/time.ts";
import { rankCauses } from "../../src/report/causes.ts";
import { loadScenario } from "../../src/scenario/compile/compile.ts";
import { textOf } from "../assessment/challenge/support.ts";
import { shopSpec } from "../scenario/inventory/support.ts";
import { memory } from "../scenario/support.ts";

const GUESSED = [{ text: "there is no standby", field: "external" }];
const OUTAGE: CauseRow = {
  of: "service/shop/web",
  kind: "noPrimary",
  object: "external/orders",
  effect: "direct",
  detail: "its zone failed",
  facts: { outage: "tooFewMembers" },
  fromUs: 0,
  untilUs: 900 * SECOND,
  ongoing: false,
  failedRequests: 9000,
};

function causeWith(centres: readonly string[], assumptions: readonly object[]) {
  const external = [{ name: "orders", preset: "rds-multi-az", centres }];
  const text = textOf(shopSpec({ spec: { external, assumptions } }));
  const { compiled, settingLines } = loadScenario("shop.yaml", memory({ "shop.yaml": text }));
  expect(compiled).toBeDefined();
  return rankCauses([{ replication: 0, causes: [OUTAGE] }], undefined, settingLines)[0];
}

describe("the outage of an external store", () => {
  it("names the guess of its zone, and the line that corrects it", () => {
    const cause = causeWith(["eu-west-1a"], GUESSED);
    expect(cause?.note).toContain("a guess of init");
    expect(cause?.remedy).toMatch(/^If external orders /);
    expect(cause?.location).toMatch(/^shop\.yaml:\d+$/);
  });

  it("is a fact once the user has confirmed the zone, or has listed another", () => {
    for (const cause of [causeWith(["eu-west-1a"], []), causeWith(["eu-west-1a", "eu-west-1b"], GUESSED)])
      expect(cause?.sentence).not.toContain("guess");
  });
});
