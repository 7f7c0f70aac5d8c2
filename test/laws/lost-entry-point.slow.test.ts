/** What is lost does no work. Every random combination checks this for its entry points, and these all have a chain of them. */
import { expect, it } from "vitest";
import { present } from "../../src/base/assert.ts";
import { simulate } from "../../src/cluster/simulate.ts";
import { intervalsWithoutHost } from "../cluster/fuzz/combinations/entry-chains.ts";
import { combinationOf, FEATURES } from "../cluster/fuzz/combinations/features.ts";
import { compiledOf } from "../cluster/scenarios.ts";
import { testLaw } from "./law.ts";

const ON_THE_PATH = ["dnsEntryPoint", "dnsFailover", "entryChain", "ingress", "slowLink", "shift-traffic"];
const OTHERS = Object.keys(FEATURES).filter((name) => !ON_THE_PATH.includes(name));

testLaw("no request passes an entry point without a running host", {
  seeds: [1, 2, 3, 4, 5, 6, 7, 8],
  decidedFractionMin: 0.3,
  check(seed) {
    const { files } = combinationOf(seed, OTHERS, ["entryChain"]);
    const { model, policies } = compiledOf(files["scenario.yaml"] ?? "", files);
    const intervals = intervalsWithoutHost(simulate(model, present(policies[0], "a policy"), 0), model);
    return {
      isDecided: intervals.length > 0,
      violations: intervals.filter(({ hasSuccesses }) => hasSuccesses),
    };
  },
});

it.each([
  ["a Service has users, but no address of MetalLB", 20270105],
  ["the traffic has ended before an entry point is lost", 20270149],
])("finds no request that passes a lost entry point if %s", (_, seed) => {
  const { files } = combinationOf(seed);
  const { model, policies } = compiledOf(files["scenario.yaml"] ?? "", files);
  const intervals = intervalsWithoutHost(simulate(model, present(policies[0], "a policy"), 0), model);
  expect(intervals.length).toBeGreaterThan(0);
  expect(intervals.filter(({ hasSuccesses }) => hasSuccesses)).toEqual([]);
});
