/** A quorum needs all three members, and the link between a and c is down from 5m to 12m. Only b then has one. */
import { expect, it } from "vitest";
import { cut, disaster, inZone, lost } from "./disasters.ts";

function forcedInC(rule: object, ...later: object[]) {
  return disaster({
    rule: { quorum: 3, ...rule },
    data: null,
    failures: [cut("a", "c", { for: "7m" }), ...later],
    runbooks: { "8m": [inZone("forceQuorum", "c")] },
  });
}

it("keeps a forced quorum while the others reach only a part of it, and restores their votes later", () => {
  const { ends, periods } = forcedInC({ serves: "quorum" }, lost("a", { at: "15m" }));
  expect(ends).toEqual([480]);
  expect(periods("intervention")).toEqual([["forceQuorum", 480, 480]]);
  expect(periods("noQuorum").map(([, ...times]) => times)).toEqual([[900, null]]);
});

it("forces nothing if the location reaches a leader that has a quorum", () => {
  const { ends, periods } = forcedInC({ serves: "majority", primaryIn: ["b"] });
  expect([ends, periods("intervention")]).toEqual([[480], []]);
});
