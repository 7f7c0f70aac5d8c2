/**
 * Differential test of the node lifecycle controller against its unoptimised implementation, which checks
 * every node in every monitor period and skips no timer tick.
 */
import { describe, expect, it } from "vitest";
import { type CounterBasedStream, RandomStreams } from "../../../src/engine/random.ts";
import { NodeHarness } from "../node-harness.ts";

const END = 1_500;
/** `npm run nightly` raises the number. */
const SEEDS = Number(process.env.SEATRIAL_CASES ?? 6);

/**
 * Schedules random power, network and API outages, and one change of the controller's leader. For a given
 * seed, the optimised and the unoptimised controller get the same events.
 */
function script(harness: NodeHarness, zones: readonly number[], stream: CounterBasedStream): void {
  const nodes = zones.reduce((sum, count) => sum + count, 0);
  for (let node = 0; node < nodes; node++) {
    harness.pod(node);
    // Many nodes fail at about the same time, so that whole zones are lost.
    for (let outage = 0; outage < 2; outage++) {
      const sample = (purpose: number): number => stream.uniform(node, outage * 10 + purpose);
      if (sample(0) < 0.4) continue;
      const from = 60 + outage * 700 + sample(1) * 200;
      const until = from + sample(2) * 400;
      const power = sample(3) < 0.5;
      harness.at(from, () => (power ? harness.powerOff(node) : harness.isolate(node)));
      harness.at(until, () => (power ? harness.powerOn(node) : harness.reconnect(node)));
    }
  }
  for (const [centre] of zones.entries()) {
    const from = 100 + stream.uniform(centre, 1_000) * 900;
    harness.at(from, () => harness.setWritable(centre, false));
    harness.at(from + stream.uniform(centre, 1_001) * 90, () => harness.setWritable(centre, true));
  }
  const change = 300 + stream.uniform(0, 1_002) * 600;
  harness.at(0, () => harness.lead());
  harness.at(change, () => harness.stopLeading());
  harness.at(change + 20, () => harness.lead());
}

function simulateSeed(
  seed: number,
  unoptimised: boolean,
): { readonly harness: NodeHarness; readonly events: number } {
  const stream = new RandomStreams(`lifecycle-twin/${seed}`).counted("script");
  const zones = Array.from({ length: 1 + (seed % 3) }, (_, zone) =>
    Math.ceil(12 * stream.uniform(zone, 2_000)),
  );
  const harness = new NodeHarness({ zones, seed: String(seed), reference: unoptimised });
  script(harness, zones, stream);
  harness.run(END);
  return { harness, events: harness.sim.steps };
}

describe("the node lifecycle controller", () => {
  it("makes the same changes at the same microsecond as its unoptimised mode", () => {
    let seen = "";
    for (let seed = 0; seed < SEEDS; seed++) {
      const optimised = simulateSeed(seed, false);
      const unoptimised = simulateSeed(seed, true);
      expect(optimised.harness.rows, `seed ${seed}`).toEqual(unoptimised.harness.rows);
      expect(optimised.events, `seed ${seed} takes fewer events`).toBeLessThan(unoptimised.events - 10_000);
      seen += optimised.harness.rows.map(([, what]) => what).join("\n");
    }
    // Check that the runs included nodes becoming Unknown and Ready again, both kinds of taint, and pod
    // removal. Otherwise the comparison above would prove little.
    for (const what of ["Unknown", "unreachable:NoExecute", "unreachable:NoSchedule", "True", "podRemoved"]) {
      expect(seen).toContain(what);
    }
  });
});
