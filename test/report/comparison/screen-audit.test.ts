/** The property tests of comparisons are only as strict as their helper. */
import { expect, it } from "vitest";
import { AMOUNT, type Expected, ScreenAudit, shows } from "./screen-audit.ts";

const SCREEN = `Choose zone-3: it recovers within 1m
  05s.

                       Worst
LAYOUT  vs zone-1   recovery   Price
zone-3  −30 % ± 6     1m 05s  €1,460
zone-1             no answer    €730
`;

function violationsWith(seconds: number, checksSentence: boolean): string[] {
  const cells: Record<string, Expected> = {
    "zone-3 vs zone-1": { template: "# ± #", values: [-0.3, 6] },
    "zone-3 Worst recovery": seconds,
    "zone-3 Price": 1460,
    "zone-1 Price": 730,
  };
  const audit = new ScreenAudit(SCREEN);
  audit.table(["zone-1", "zone-3"], (name, title) => cells[`${name} ${title}`]);
  if (checksSentence) audit.sentence(`within ${AMOUNT}`, () => [65]);
  audit.ignoreNames(["zone-1", "zone-3"]);
  return audit.violations();
}

it("accepts a screen only if every number is checked and right", () => {
  expect(violationsWith(65.4, true)).toEqual([]);
  expect(violationsWith(66, true)).toEqual([expect.stringContaining('shows "1m 05s" instead of 66')]);
  expect(violationsWith(65, false)).toEqual([expect.stringContaining("no check accounts")]);
});

it.each([
  ["16m", 960.4, 961],
  ["+8.8ms", 0.00884, 0.0089],
  ["99.5 %", 0.9954, 0.996],
  ["2h 05m", 7500, 7510],
  ["12", 12, 13],
])("takes %s for %d, and not for %d", (text, right, wrong) => {
  expect([shows(text, right), shows(text, wrong)]).toEqual([true, false]);
});
