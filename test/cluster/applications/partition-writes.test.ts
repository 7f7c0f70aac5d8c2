/** Each centre has one broker, and each broker has every partition. */
import { expect, it } from "vitest";
import { planPartitions } from "../../../src/cluster/applications/rules/partition-writes.ts";
import { DB } from "../../hand-made.ts";

it.each([
  [[0], []],
  [[0, 1], [[{ from: 0, to: [1], count: 1 }]]],
  [[0, 1, 2], [[{ from: 0, to: [1, 2], count: 2 }]]],
])("with brokers in the centres %j, a write in centre 0 waits for every follower", (centres, stages) => {
  const brokers = centres.map((centre) => ({ rack: "", home: centre, centre, state: "inSync" as const }));
  const origins = centres.map((centre) => ({ centre, waits: [] }));
  const topic = { factor: centres.length, minInSync: 1 };
  const plans = planPartitions({ of: DB, brokers, origins, cuts: {} }, [topic]);
  expect(plans.get(0)).toEqual([{ kind: "confirmed", fraction: 1, stages }]);
});
