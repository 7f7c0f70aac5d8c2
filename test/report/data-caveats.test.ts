/** What the first page of the dossier says about the data that its objectives do not cover. */
import { describe, expect, it } from "vitest";
import type { StoreOutcome } from "../../src/outages/types.ts";
import { twoWritersSentences, uncoveredStoreSentences } from "../../src/report/print/data-caveats.ts";

function lossOf(name: string, value: number, rest: Partial<StoreOutcome> = {}): StoreOutcome {
  const rpo = { value, censored: false, replication: 0 };
  return { store: `statefulset/default/${name}`, rpo, lostWrites: null, ...rest };
}

const sentencesOf = (...stores: StoreOutcome[]): string[] =>
  uncoveredStoreSentences(stores.map((store, index) => ({ failure: `f${index}`, stores: [store] })));

describe("the stores without an RPO objective", () => {
  it("include a cache with its losses, the largest first", () => {
    const [sentence, ...others] = sentencesOf(
      ...[2, 0, 600, 2].map((value) => lossOf("sessions", value, { isCache: true })),
    );
    expect(sentence).toMatch(/sessions.*cache.*10m .*f2; 2s .*f0 and f3\.$/);
    expect(others).toEqual([]);
  });

  it("include a store under the failures that its objective leaves out", () => {
    expect(sentencesOf(lossOf("db", 9, { objective: "met" }), lossOf("db", 5))).toEqual([
      expect.stringMatching(/db under every failure\..* 5s .*f1\.$/),
    ]);
  });

  it("leave out a store whose losses are all bounded", () => {
    const bounded = [lossOf("db", 9, { objective: "met" }), lossOf("db", 5, { isBoundedElsewhere: true })];
    expect(sentencesOf(...bounded, lossOf("db", 0))).toEqual([]);
  });
});

it("states two writers once for each store, with their failures", () => {
  const of = "statefulset/default/sessions";
  const split = { of, condition: "twoWriters" } as const;
  const sentences = twoWritersSentences([
    { failure: "cut-a", conditions: [split, split] },
    { failure: "lost-a", conditions: [{ of, condition: "dataLost" }] },
    { failure: "cut-b", conditions: [split] },
  ]);
  expect(sentences).toEqual([expect.stringMatching(/^sessions .* cut-a and cut-b:/)]);
});
