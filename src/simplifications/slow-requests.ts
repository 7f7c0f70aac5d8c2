import type { Evidence } from "../base/evidence.ts";
import { durationUs } from "../scenario/scalars.ts";
import type { DoubtReading, ReadingChange, ReadingSources, Simplification } from "./shared/definition.ts";
import { madeCallsOf } from "./shared/facts.ts";
import { REQUESTS } from "./shared/metrics.ts";
import { slowCommitsUs, slowRoundTripsUs } from "./shared/slow-waits.ts";

/** From this wait on, users may give up. The worse reading gives them such a timeout. */
const SHORT_TIMEOUT = "1s";

/** A call that makes more than one write for a request, each of which waits for its commit. */
export interface RepeatedWrites extends Evidence {
  readonly count: number;
}

export const SIMPLIFICATION: Simplification<RepeatedWrites> = {
  name: "slowRequests",
  rank: 350,
  help: {
    description: "Without a `timeout`, a request succeeds however slow its path is.",
    when: "A `slow` failure raised the delay of a link to 500ms, or the commits of a call to 1s.",
  },
  remedy: { field: "workload.traffic[].timeout", text: "say when users give up" },
  metrics: REQUESTS,
  detectInModel: (model) =>
    madeCallsOf(model).flatMap(({ from, namespace, service, times = 1, reads = 0 }) => {
      const count = times * (1 - reads);
      return count > 1 ? { id: `${from} ${namespace}/${service}`, count } : [];
    }),
  reliedOn(run, { evidence, facts }) {
    const writesMax = evidence.reduce((most, { count }) => Math.max(most, count), 1);
    const commitsOfCallUs = writesMax * Math.max(0, ...slowCommitsUs(run));
    const waitsUs = [commitsOfCallUs, ...slowRoundTripsUs(run, facts)];
    if (waitsUs.every((us) => us < durationUs(SHORT_TIMEOUT))) return [];
    const hasTimeout = (service: string): boolean =>
      facts.users.some(({ of, timeoutUs }) => of === service && timeoutUs);
    const subjects = Object.entries(run.backends ?? {}).flatMap(([service, workloads]) =>
      hasTimeout(service) ? [] : [service, ...workloads],
    );
    if (subjects.length === 0) return [];
    return [
      { id: "users", of: "cluster", subjects, text: "users wait for a response however slow the network is" },
    ];
  },
  doubt: {
    rank: 130,
    reading: `Users give up after ${SHORT_TIMEOUT}.`,
    assumed: "users wait for a slow response",
    canRelieve: true,
    statedIn: "workload.traffic.*.timeout",
    worse: readingsOf,
  },
};

function readingsOf({ spec, facts }: ReadingSources): DoubtReading[] {
  const lacksTimeout = (spec.workload?.traffic ?? []).some(({ timeout }) => !timeout);
  if (facts.slowdowns.length === 0 || !lacksTimeout) return [];
  const fields: ReadingChange = ({ workload }) => ({
    workload: {
      traffic: workload?.traffic?.map((entry) => ({ ...entry, timeout: entry.timeout ?? SHORT_TIMEOUT })),
    },
  });
  return [{ of: "cluster", worse: `users give up after ${SHORT_TIMEOUT}`, fields }];
}
