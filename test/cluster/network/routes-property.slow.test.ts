/** Compares the routes after random failures with an exhaustive search. */
import assert from "node:assert/strict";
import { it } from "vitest";
import { RandomStreams } from "../../../src/engine/random.ts";
import { linkDown, routed } from "./support.ts";

/** `npm run nightly` raises the number. */
const SEEDS = Number(process.env.SEATRIAL_CASES ?? 24);

const ROUTINGS = [
  { protocol: "ospf" },
  { protocol: "bgp", hold: "9s" },
  { protocol: "bgp", bfd: { interval: "100ms", multiplier: 3 } },
  { convergence: { uniform: { min: "0s", max: "20s" } } },
];

it("takes the shortest remaining path once the routers have converged, and the direct link after all repairs", () => {
  let detours = 0;
  for (let seed = 0; seed < SEEDS; seed++) {
    const stream = new RandomStreams(`routes/${seed}`).counted("all");
    let nth = 0;
    const below = (end: number): number => Math.floor(stream.uniform(nth++) * end);
    const names = [..."abcdef"].slice(0, 3 + below(4));
    const centres = names.map((name) => ({ name, transit: below(5) > 0 }));
    const pairs = names.flatMap((a, index) => names.slice(index + 1).map((b) => a + b));
    const delaysMs = new Map(pairs.map((pair) => [pair, 1 + below(30)]));
    const links = pairs.map((pair) => ({ between: [...pair], oneWay: `${delaysMs.get(pair)}ms` }));
    // The lasting failures begin among short ones, and all are repaired from 1000 s on.
    const failed = pairs.filter(() => below(5) < 2);
    const unpowered = names.filter(() => below(8) === 0);
    const [at, carrier] = [() => `${10 + below(60)}s`, () => ["kept", "lost", "lostAtOneEnd"][below(3)]];
    const failures = [
      ...failed.map((pair) => linkDown(pair, at(), { for: "1000s", carrier: carrier() })),
      ...unpowered.map((centre) => ({ kind: "power", scope: { centre }, at: at(), for: "1000s" })),
      ...pairs.map((pair) => linkDown(pair, at(), { for: `${1 + below(40)}s`, carrier: carrier() })),
      { kind: "isolate", scope: { centre: names[below(names.length)] }, at: at(), for: `${1 + below(40)}s` },
    ];
    const run = routed(ROUTINGS[seed % ROUTINGS.length], failures, {
      sites: [{ name: "s", centres }],
      links,
    });

    const linkMs = (a: string, b: string): number => {
      const pair = [a, b].sort().join("");
      return failed.includes(pair) ? Infinity : (delaysMs.get(pair) ?? Infinity);
    };
    const shortestMs = (from: string, to: string, left: readonly string[]): number =>
      Math.min(
        linkMs(from, to),
        ...left.map(
          (via) =>
            linkMs(from, via) +
            shortestMs(
              via,
              to,
              left.filter((other) => other !== via),
            ),
        ),
      );
    const transit = centres
      .filter((one) => one.transit && !unpowered.includes(one.name))
      .map(({ name }) => name);
    const observedMs = (seconds: number, [a = "", b = ""]: readonly string[]): number => {
      const ends = [names.indexOf(a), names.indexOf(b)] as const;
      return run.at(seconds).connected(...ends) ? run.network.latencyUs(...ends) / 1000 : Infinity;
    };
    const directions = pairs.flatMap((pair) => [[...pair], [...pair].reverse()]);
    for (const [a = "", b = ""] of directions) {
      const bestMs = linkMs(a, b) < Infinity ? linkMs(a, b) : shortestMs(a, b, transit);
      const expectedMs = unpowered.includes(a) || unpowered.includes(b) ? Infinity : bestMs;
      assert.equal(observedMs(900, [a, b]), expectedMs, `seed ${seed}: from ${a} to ${b}`);
      if (expectedMs < linkMs(a, b)) detours++;
    }
    for (const ends of directions)
      assert.equal(
        observedMs(1300, ends),
        delaysMs.get(ends.toSorted().join("")),
        `seed ${seed}: ${ends} repaired`,
      );
  }
  assert.ok(detours > 1.25 * SEEDS, `only ${detours} detours were compared`);
});
