/**
 * While a peer's process is down, the simulator skips the repeated dials that would be refused. These tests
 * check that this gives the same results as simulating every dial.
 */
import { describe, expect, it } from "vitest";
import { type RandomStream, RandomStreams } from "../../../src/engine/random.ts";
import { gateOrNightly } from "../../base/sample-size.ts";
import { PeersRig } from "../peers/rig.ts";

const END_MS = 6000;

/**
 * Runs three members under random faults. Every 7 ms, it logs the time since which members 0 and 1 have been
 * connected to each peer. Returns that log and the number of simulation events.
 */
function randomRun(seed: number, simulatesAll: boolean) {
  const random = new RandomStreams(`redial/${seed}`).stream("plan");
  const rig = new PeersRig(3, { oneWayMs: [1, 10, 30, 49][random.below(4)] as number });
  // `redial` is the shortcut that skips refused dials. Disabling it makes the network simulate every dial.
  if (simulatesAll) rig.network.redial = () => undefined;
  const downs = scheduleFaults(rig, random);
  const lines: string[] = [];
  for (let ms = 0; ms < END_MS; ms += 7) {
    rig.until(ms);
    const seen = [0, 1].map((m) => [0, 1, 2].map((to) => rig.process(m).peers.activeSinceUs(to)).join(" "));
    lines.push(`${ms}: ${seen.join(" | ")} of ${downs.join(" ")}`);
  }
  return { lines, steps: rig.simulation.steps };
}

/**
 * Kills and restarts member 2 twice, usually with a one-way partition at about the same time. The times are
 * offset by 0.5 ms so that they never coincide with a dial.
 */
function scheduleFaults(rig: PeersRig, random: RandomStream): string[] {
  const lines: string[] = [];
  const randomMs = (from: number, span: number): number => from + random.below(span) + 0.5;
  for (const from of [500, 3200]) {
    const [kill, start] = [randomMs(from, 300), randomMs(from + 400, 2000)];
    rig.at(kill, () => rig.kill(2));
    rig.at(start, () => rig.start(2));
    lines.push(`down ${kill} to ${start}`);
    if (random.below(3) === 0) continue;
    const [a, b] = [
      [0, 2],
      [2, 0],
      [1, 2],
    ][random.below(3)] as [number, number];
    const cut = randomMs(from + 300, 1200);
    const heal = randomMs(cut, 600);
    rig.at(cut, () => rig.network.partition(a, b));
    rig.at(heal, () => rig.network.heal(a, b));
    lines.push(`partition ${a} to ${b} ${cut} to ${heal}`);
  }
  return lines;
}

describe("skipped dials", () => {
  it("connect streams at the same times as simulated dials, with fewer events", () => {
    let [skippingSteps, fullSteps] = [0, 0];
    for (let seed = 1; seed <= gateOrNightly(15, 60); seed++) {
      const [a, b] = [randomRun(seed, false), randomRun(seed, true)];
      for (let i = 0; i < b.lines.length; i++)
        if (a.lines[i] !== b.lines[i])
          expect(`seed ${seed}, ${a.lines[i]}`).toBe(`seed ${seed}, ${b.lines[i]}`);
      skippingSteps += a.steps;
      fullSteps += b.steps;
    }
    expect(skippingSteps).toBeLessThan(0.7 * fullSteps);
  });

  it("cost no events on a lossy link either", () => {
    const rig = new PeersRig(2, { oneWayMs: 10, loss: 0.01 });
    rig.at(1000, () => rig.kill(1));
    rig.until(2000);
    const { steps } = rig.simulation;
    rig.until(3000);
    expect(rig.simulation.steps - steps).toBeLessThan(10);
  });
});
