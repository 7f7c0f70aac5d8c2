/**
 * Runs small scenarios that combine features at random (combinations/features.ts), and checks the properties that every
 * result must have (combinations/properties.ts). A failing scenario is saved, so that `seatrial run` can repeat it. With
 * SEATRIAL_COMBINATIONS=1, it is first reduced to the features that matter.
 *
 * SEATRIAL_COMBINATIONS sets the number of scenarios, and SEATRIAL_SEED the first seed. With SEATRIAL_CHECK=1 the
 * invariants of `--check` are also tested after every event.
 */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { greatest, least, range } from "d3-array";
import { describe, expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import { faultOf } from "./combinations/faults.ts";
import { combinationOf, FEATURES } from "./combinations/features.ts";
import { REGRESSIONS } from "./combinations/regressions.ts";

const COUNT = Number(process.env.SEATRIAL_COMBINATIONS ?? 200);
/** By default, only enough seeds run for every feature to occur. */
const RUNS_EVERY_SEED = process.env.SEATRIAL_COMBINATIONS !== undefined;
const FIRST_SEED = Number(process.env.SEATRIAL_SEED ?? 1);
/** A reduction takes one run per feature, which can be minutes, so a search over many seeds leaves it out. */
const REDUCES = COUNT === 1;

interface Case {
  readonly seed: number;
  readonly without?: readonly string[];
}

/** A combination takes between 0.1 s and 12 s. These are cheap, and with the regressions they have every feature. */
const CHEAP_CASES: readonly Case[] = [
  ...[6, 9, 10, 12, 14, 23, 30, 40, 44, 52, 76, 79, 90, 93, 136, 180, 191].map((seed) => ({ seed })),
  // Each seed with externalRunbook takes at least 6 s as it is.
  { seed: 42, without: ["busy", "mesh", "nodeAutoscaler", "descheduler", "loadBalancer"] },
];

describe("random combinations of features", () => {
  it(
    `break no property in up to ${COUNT} scenarios from seed ${FIRST_SEED} on`,
    async () => {
      const failed: string[] = [];
      const all = range(FIRST_SEED, FIRST_SEED + COUNT);
      const cases: Case[] = RUNS_EVERY_SEED ? all.map((seed) => ({ seed })) : coveringCases(all);
      for (const { seed, without = [] } of cases) {
        const fault = faultOf(combinationOf(seed, without));
        if (fault !== undefined) {
          failed.push(
            `seed ${seed}: ${fault} (${save(seed, REDUCES ? needlessFeatures(seed, fault) : without)})`,
          );
          // A timeout must not lose what was found before it.
          console.error(failed.at(-1));
        }
        // Lets the test runner exchange messages with this worker during a long run.
        await new Promise(setImmediate);
      }
      expect(failed.length, failed.join("\n")).toBe(0);
    },
    60_000 + COUNT * 20_000,
  );

  it.each(["publishNotReady", "restore"])("break no invariant of --check with %s", (feature) => {
    const combinations = Array.from({ length: 200 }, (_, index) => combinationOf(index + 1));
    const withFeature = combinations.filter(({ features }) => features.includes(feature));
    const smallest = present(
      least(withFeature, ({ features }) => features.length),
      "the feature occurs",
    );
    for (const combination of RUNS_EVERY_SEED ? withFeature.slice(0, 2) : [smallest])
      expect(faultOf(combination, true)).toBeUndefined();
  });

  it("include every feature within the first 200 seeds", () => {
    const used = new Set(Array.from({ length: 200 }, (_, index) => combinationOf(index + 1).features).flat());
    expect(Object.keys(FEATURES).filter((name) => !used.has(name))).toEqual([]);
  });
});

/** Starts with the cheap cases, and repeatedly adds the seed with the most features that have not occurred yet. */
function coveringCases(seeds: readonly number[]): Case[] {
  const candidates = seeds.map((seed) => ({ seed, features: combinationOf(seed).features }));
  const missing = new Set(candidates.flatMap(({ features }) => features));
  const chosen = [...CHEAP_CASES];
  const regressions = REGRESSIONS.map(([, seed]): Case => ({ seed }));
  for (const { seed, without } of [...chosen, ...regressions])
    for (const name of combinationOf(seed, without).features) missing.delete(name);
  while (missing.size > 0) {
    const best = greatest(candidates, ({ features }) => features.filter((name) => missing.has(name)).length);
    const { seed, features } = present(best, "a missing feature has a seed");
    for (const name of features) missing.delete(name);
    chosen.push({ seed });
  }
  return chosen;
}

/** Returns the features without which the same kind of fault occurs. */
function needlessFeatures(seed: number, fault: string): string[] {
  const kindOf = (text = ""): string => text.replaceAll(/[-\d.]+/g, "").slice(0, 35);
  const without: string[] = [];
  for (const name of [...combinationOf(seed).features].reverse()) {
    if (kindOf(faultOf(combinationOf(seed, [...without, name]))) === kindOf(fault)) without.push(name);
  }
  return without;
}

function save(seed: number, without: readonly string[]): string {
  const { features, files } = combinationOf(seed, without);
  const folder = join("results", "combinations", String(seed));
  mkdirSync(folder, { recursive: true });
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  return `with ${features.join(", ")}; saved in ${folder}`;
}
