/** Tests the parts of the event loop that fast paths use: nested simulations, idle periods, progress and paused processes. */
import { describe, expect, it } from "vitest";
import { Inbox } from "../../src/engine/paused-process.ts";
import {
  LivelockError,
  Simulation,
  type SimulationLimits,
  StepLimitError,
} from "../../src/engine/simulation.ts";

/** Schedules an event at each time, and at each time of `nested` in a nested simulation. */
function simulationOf(times: readonly number[], nested: number[] = [], limits: SimulationLimits = {}) {
  const sim = new Simulation(["event"], limits);
  const log: string[] = [];
  sim.handle({ event: () => void log.push(`${sim.now}`) });
  sim.attachNested({
    get nextUs() {
      return nested[0] ?? Number.POSITIVE_INFINITY;
    },
    advance: () => void log.push(`nested ${nested.shift()} at ${sim.now}`),
  });
  for (const [subject, at] of times.entries()) sim.schedule(at, sim.kinds.event, subject);
  return { sim, log };
}

describe("the event loop", () => {
  it("runs a nested simulation first at equal times, and up to the end of the run", () => {
    const { sim, log } = simulationOf([5, 11], [3, 5, 9, 10]);
    sim.run(9);
    expect(log).toEqual(["nested 3 at 3", "nested 5 at 5", "5", "nested 9 at 9"]);
    expect([sim.steps, sim.waiting, sim.nextTime, sim.until]).toEqual([1, 1, 11, 9]);
    expect(() => sim.attachNested({ nextUs: 0, advance() {} })).toThrow("already attached");
  });

  it("counts the events of each instant anew, however the clock got there", () => {
    const { sim } = simulationOf([1, 1, 2, 2, 3, 3], [3], { stepsPerInstantMax: 2 });
    sim.run(4);
    for (const subject of [0, 1]) sim.schedule(4, sim.kinds.event, subject);
    sim.run(4);
    sim.schedule(4, sim.kinds.event, 0);
    expect(() => sim.run(4)).toThrow(LivelockError);
  });

  it("allows exactly its limit of events", () => {
    const { sim } = simulationOf([1, 2, 3], [], { stepsMax: 2 });
    sim.run(2);
    expect(() => sim.run(3)).toThrow(StepLimitError);
  });

  it("is idle until the next event that matters or the end of the run", () => {
    const { sim, log } = simulationOf([1, 2, 3, 50]);
    const idle: number[] = [];
    sim.observe(() => {
      idle.push(...[1, 2].map((last) => sim.idleUntil((_, subject) => subject <= last)));
      sim.stop();
    });
    sim.run(10);
    expect([idle, log, sim.now]).toEqual([[3, 10], ["1"], 1]);
  });

  it("reports its progress after every 8,192 events", () => {
    const { sim } = simulationOf(Array.from({ length: 20_000 }, (_, index) => index + 1));
    const fractions: number[] = [];
    sim.reportProgress((fraction) => fractions.push(fraction));
    sim.run(32_768);
    expect(fractions).toEqual([0.25, 0.5]);
  });
});

describe("a paused process", () => {
  it("handles its inputs in order when it resumes, unless it is paused again or exits", () => {
    const inbox = new Inbox();
    const log: string[] = [];
    const send = (name: string) => inbox.runOrQueue(() => log.push(name));
    send("at once");
    inbox.pause();
    send("first");
    inbox.pause();
    inbox.runOrQueue(() => inbox.pause());
    send("lost");
    expect([log, inbox.paused]).toEqual([["at once"], true]);
    inbox.resume();
    inbox.clear();
    expect(inbox.paused).toBe(false);
    inbox.resume();
    send("last");
    expect(log).toEqual(["at once", "first", "last"]);
  });
});
