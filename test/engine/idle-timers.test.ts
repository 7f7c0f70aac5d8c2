/** Differential tests of idle fast-forward for periodic timers. All times are small integers, so ties are frequent. */
import { describe, expect, it } from "vitest";
import { RandomStreams } from "../../src/engine/random.ts";
import { Simulation, type SimulationLimits, StepLimitError } from "../../src/engine/simulation.ts";

const TIMERS = 5;
const END_US = 2_000;

/**
 * Builds timers that share one random stream, so that any change of their order changes the log. A timer has work
 * while it is alarmed, and at every multiple of 97 µs. Alarms come from events and from a nested simulation.
 */
function timersOf(seed: number, isFast: boolean, limits: SimulationLimits = {}) {
  const sim = new Simulation(["timer", "alarm"], limits);
  const random = new RandomStreams(`idle-timers/${seed}`).stream("all");
  const log: string[] = [];
  const alarmed = new Set<number>();
  const hasWorkNow = (): boolean => sim.now % 97 === 0;
  const tick = (timer: number): number => {
    log.push(`${sim.now} timer ${timer}`);
    return timer < 3 ? 2 * (timer + 1) : random.below(9);
  };
  const alarm = (source: string): number => {
    log.push(`${sim.now} ${source}`);
    alarmed.add(random.below(TIMERS));
    return 1 + random.below(random.below(2) === 0 ? 5 : 200);
  };
  sim.handle({
    timer: (timer) => {
      if (alarmed.delete(timer) || hasWorkNow()) log.push("work");
      sim.after(tick(timer), sim.kinds.timer, timer);
    },
    alarm: () => sim.after(alarm("event"), sim.kinds.alarm, 0),
  });
  const nested = {
    nextUs: 30,
    advance: (): void => {
      nested.nextUs += alarm("nested");
    },
  };
  sim.attachNested(nested);
  const idleTimer = (timer: number) => ({
    skip: () => (hasWorkNow() ? undefined : tick(timer)),
    resume: (atUs: number) => sim.schedule(atUs, sim.kinds.timer, timer),
  });
  if (isFast) sim.fastForward({ timer: (timer) => (alarmed.has(timer) ? undefined : idleTimer(timer)) });
  for (let timer = 0; timer < TIMERS; timer++) sim.schedule(0, sim.kinds.timer, timer);
  sim.schedule(12, sim.kinds.alarm, 0);
  return { sim, log };
}

describe("idle fast-forward of timers", () => {
  it("keeps the order of all events, also at equal times and at the end of each call of run", () => {
    for (let seed = 0; seed < 20; seed++) {
      const [fast, reference] = [timersOf(seed, true), timersOf(seed, false)];
      for (const { sim, log } of [fast, reference]) {
        for (let untilUs = 0; untilUs <= END_US; untilUs += 250) {
          sim.run(untilUs);
          log.push(`${sim.now} end, ${sim.waiting} waiting`);
        }
      }
      expect(fast.log, `seed ${seed}`).toEqual(reference.log);
      expect(fast.sim.steps, `seed ${seed}`).toBeLessThan(reference.sim.steps / 5);
    }
  });

  it("counts skipped events towards the limit of a run", () => {
    const { sim, log } = timersOf(0, true, { stepsMax: 500 });
    expect(() => sim.run(END_US)).toThrow(StepLimitError);
    expect(log.length).toBeLessThan(600);
  });
});
