/**
 * A reference simulation of a chain of services, with one event for each request. It shares no code with the load
 * model. Arrivals are a Poisson process, service times are exponential, and each pod serves one request at a time.
 */
import { bisector } from "d3-array";
import { RandomStreams } from "../../../src/engine/random.ts";

/** All times are in seconds. `timeout` and `retries` are those with which the service is called. */
export interface Stage {
  readonly pods: number;
  readonly serviceTime: number;
  readonly queue?: number;
  readonly timeout?: number;
  readonly retries?: number;
}

export interface ChainResult {
  readonly successRate: number;
  readonly meanResponseTime: number;
}

type Reply = (isSuccess: boolean) => void;

const latestFirst = bisector((event: { time: number }, time: number) => time - event.time);

export function simulateChain(stages: readonly Stage[], rate: number, seconds: number): ChainResult {
  const random = new RandomStreams("chain").stream("all");
  const exponential = (mean: number): number => -mean * Math.log(1 - random.uniform());
  const events: { time: number; run: () => void }[] = [];
  let now = 0;
  const at = (time: number, run: () => void): void => {
    events.splice(latestFirst.left(events, time), 0, { time, run });
  };
  const pods = stages.map((stage) => Array.from({ length: stage.pods }, () => ({ freeAt: 0, requests: 0 })));

  const attempt = (depth: number, stage: Stage, reply: Reply): void => {
    const pod = pods[depth]?.[random.below(stage.pods)];
    if (pod === undefined || pod.requests > (stage.queue ?? Infinity)) {
      reply(false);
      return;
    }
    pod.requests++;
    pod.freeAt = Math.max(now, pod.freeAt) + exponential(stage.serviceTime);
    at(pod.freeAt, () => {
      pod.requests--;
      call(depth + 1, 0, reply);
    });
  };
  const call = (depth: number, retried: number, reply: Reply): void => {
    const stage = stages[depth];
    if (stage === undefined) {
      reply(true);
      return;
    }
    let hasEnded = false;
    const end: Reply = (isSuccess) => {
      if (hasEnded) return;
      hasEnded = true;
      if (isSuccess || retried === (stage.retries ?? 0)) reply(isSuccess);
      else call(depth, retried + 1, reply);
    };
    if (stage.timeout !== undefined) at(now + stage.timeout, () => end(false));
    attempt(depth, stage, end);
  };

  const totals = { ended: 0, succeeded: 0, time: 0 };
  const arrive = (): void => {
    const sentAt = now;
    call(0, 0, (isSuccess) => {
      // The first tenth of the run is a warm-up.
      if (sentAt < seconds / 10) return;
      totals.ended++;
      totals.succeeded += Number(isSuccess);
      if (isSuccess) totals.time += now - sentAt;
    });
    at(now + exponential(1 / rate), arrive);
  };
  arrive();
  for (let event = events.pop(); event !== undefined && event.time < seconds; event = events.pop()) {
    now = event.time;
    event.run();
  }
  return { successRate: totals.succeeded / totals.ended, meanResponseTime: totals.time / totals.succeeded };
}
