/** Compares the bounded sampling of nested calls with the distribution of all their repetitions. */
import { deviation, mean, range } from "d3-array";
import { expect, it } from "vitest";
import type { Call } from "../../../src/cluster/discovery/discovery.ts";
import { PathTimes, RequestRandom } from "../../../src/cluster/traffic/path-times.ts";
import { RequestTimes } from "../../../src/cluster/traffic/request-times.ts";
import { RandomStreams } from "../../../src/engine/random.ts";
import { Harness } from "../workload-harness.ts";

it("samples two thousand of a million nested calls, and keeps the mean and the variance of all", () => {
  const call = {
    from: "",
    namespace: "",
    service: "",
    callee: 0,
    fraction: 1,
    by: "address",
    retries: 0,
    times: 1000,
  } as const;
  const outer = call as Call;
  const inner: Call = { ...outer, keepAlive: { fraction: 0.5, deadAfterUs: 0 } };
  const paths = new PathTimes(new Harness({ objects: [] }));
  let followed = 0;
  const times = new RequestTimes(paths, (sender) => {
    followed++;
    const calls = sender === inner ? [] : [sender === outer ? inner : outer];
    return { reads: [], writes: [{ centre: 0, fraction: 1, commit: undefined, calls }] };
  });
  const request = { service: 0, home: 0, entry: 0, keepAliveFraction: 1 };
  const random = new RequestRandom(new RandomStreams("root").counted("latency"));
  const tripUs = paths.meanUs(0, 0, 1);
  const trips = range(200).map((nth) => {
    random.begin(nth);
    return (times.sampleUs(request, random) ?? 0) / tripUs;
  });
  expect(followed / trips.length).toBeLessThan(2002);
  // Each inner call takes one round trip or two, so their sum deviates by 0.5 × √1,000,000.
  expect(times.meanUs(request) / tripUs).toBeCloseTo(1_502_001, 3);
  expect(mean(trips)).toBeCloseTo(1_502_001, -3);
  expect(Math.abs((deviation(trips) ?? 0) - 500)).toBeLessThan(100);
});
