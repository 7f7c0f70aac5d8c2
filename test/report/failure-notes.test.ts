/** The sentences below a table of failures. */
import { expect, it } from "vitest";
import type { FailureClass } from "../../src/base/failures/failure-selectors.ts";
import { scopeSentences } from "../../src/report/terminal/failure-notes.ts";
import { partly } from "../hand-made.ts";

it.each<[number, FailureClass[], boolean]>([
  [1, ["anyNode", "anyNode"], true],
  [1, ["anyNode", "anyCentre"], false],
  [2, ["anyNode", "anyNode"], false],
])(
  "with %i zones and the failures %s, a PASS says that the only zone was not lost: %s",
  (zones, classes, isSaid) => {
    const failures = classes.map((failureClass) => ({ failure: "lost", class: failureClass }));
    const sentences = scopeSentences(
      partly({ failures }),
      [],
      partly({
        rankings: [],
        explanation: {},
        verdict: { status: "pass" },
        inventory: { simulated: { zones } },
      }),
    );
    expect(sentences.some((text) => text.includes("one zone"))).toBe(isSaid);
  },
);
