/** SEATRIAL_CASES sets the number of scenarios, and SEATRIAL_SEED the first seed. */

import { range } from "d3-array";
import { expect, it } from "vitest";
import { present } from "../../src/base/assert.ts";
import { MINUTE, SECOND } from "../../src/base/units/time.ts";
import type { FailureModel } from "../../src/cluster/model/failures.ts";
import { standardFailures } from "../../src/outages/standard-failures.ts";
import { combinationOf } from "./fuzz/combinations/features.ts";
import { compiledOf } from "./scenarios.ts";
import { expectSameRun, warmUpOf } from "./warm-up-support.ts";

const COUNT = Number(process.env.SEATRIAL_CASES ?? 8);
const FIRST_SEED = Number(process.env.SEATRIAL_SEED ?? 1);
/** Its warm-up ends with no success rate of a call in the cache. */
const CACHED_CALLS_SEED = 90_047;

/** With all features, few scenarios could share their warm-up. Each keeps one of these, which rule that out today. */
const OBSTACLES = [
  ...["job", "cronJob", "arrivals", "gang", "volcanoJob", "kueue", "devices", "brokenPods", "podAddresses"],
  ...["load", "calleeLoad", "dnsLoad", "clientTimeout", "clientRetries", "trafficShape"],
  ...["nodeAutoscaler", "nodePoolAlone", "namedNodeGroups", "descheduler", "memoryGrowth", "diskGrowth"],
];

it(
  `a shared warm-up changes no result in ${COUNT} random scenarios from seed ${FIRST_SEED} on`,
  async () => {
    let compared = 0;
    for (const seed of [CACHED_CALLS_SEED, ...range(FIRST_SEED, FIRST_SEED + COUNT)]) {
      const { files } = combinationOf(seed, OBSTACLES.toSpliced(seed % OBSTACLES.length, 1));
      const { model, policies } = compiledOf(files["scenario.yaml"] ?? "", files);
      const policy = present(policies[0], "a scenario has a policy");
      const warmUp = warmUpOf(model, policy);
      if (warmUp === undefined) continue;
      const standard = standardFailures(model, [], () => []);
      const loss: FailureModel = {
        ...present(standard[seed % standard.length], "a topology has standard failures"),
        occurrence: { kind: "at", timesUs: [model.warmUpUs + (seed % 3) * 7 * SECOND] },
        repairUs: { kind: "constant", value: 7 * MINUTE },
      };
      expectSameRun(model, policy, warmUp, `seed ${seed}`);
      expectSameRun({ ...model, failures: [loss] }, policy, warmUp, `seed ${seed}, ${loss.name}`);
      compared++;
      // Lets the test runner exchange messages with this worker during a long run.
      await new Promise(setImmediate);
    }
    expect(compared).toBeGreaterThan(COUNT / 4);
  },
  60_000 + COUNT * 2_000,
);
