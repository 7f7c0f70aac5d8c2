/** Models a Service whose endpoints are selected by the kernel's DNAT rules. */

import { backendTimelines } from "./backends.ts";
import { type EntryPoint, type RandomSource, type Reply, simulateClients } from "./client.ts";
import type { EntryPointModel } from "./model.ts";
import type { EntryPointCase } from "./recording.ts";
import { answerOf, type ConditionChange, conditionAt, idleClosedMs } from "./rules/backend.ts";
import { pickEndpoint, staleConntrackProbability } from "./rules/dnat.ts";
import { fullAllowance, maySendIcmp } from "./rules/refusals.ts";

const CONNECT_TIMEOUT_MS = 1000;

export function dnatModel(recorded: EntryPointCase): EntryPointModel {
  const targets = new Set(
    [...recorded.config.matchAll(/(?:dnat to|--to-destination) (\S+?)[;\s]/g)].map(([, to]) => to),
  );
  const { intervalMs, observeMs, serviceMs: normalMs } = recorded;
  return {
    marks: {},
    isRandomized: true,
    intervalMs,
    observeMs,
    simulate: (random) => ({
      ...simulateClients(
        serviceEntryPoint(recorded, backendTimelines(recorded, targets.size, random), random),
        { intervalMs, observeMs, normalMs, kept: true },
        random,
      ),
      marks: {},
    }),
  };
}

/** Models the Service during one trial. Each connection is represented by the index of its endpoint. */
function serviceEntryPoint(
  recorded: EntryPointCase,
  timelines: readonly (readonly ConditionChange[])[],
  random: RandomSource,
): EntryPoint<number> {
  const { event, settings, serviceMs, answerTimeoutMs } = recorded;
  const changeMs = settings.numberOr("rules_after_ms", 0);
  const all = timelines.map((_, endpoint) => endpoint);
  const changed =
    event === "return" ? [] : event.startsWith("all") || event.startsWith("kill all") ? all : [0];
  const after = all.filter((endpoint) => !changed.includes(endpoint));
  const before = event === "return" ? all.slice(1) : all;
  const allowance = fullAllowance(0);
  let timedOut = 0;
  const failed = (letter: string, endMs: number): Reply<number> => ({
    letter,
    endMs,
    server: "",
    link: undefined,
  });
  const reuse = (endpoint: number, atMs: number): Reply<number> => {
    const { kind, atMs: endMs } = answerOf(timelines[endpoint] ?? [], atMs, serviceMs);
    if (kind === "nothing" || endMs > atMs + answerTimeoutMs) return failed("t", atMs + answerTimeoutMs);
    if (kind === "closed") return failed("x", endMs);
    return { letter: kind === "error" ? "A" : "o", endMs, server: `b${endpoint + 1}`, link: endpoint };
  };
  return {
    open: (atMs) => {
      const stale = timedOut > 0 && random() < staleConntrackProbability(timedOut);
      const endpoint = stale ? 0 : pickEndpoint(atMs < changeMs ? before : after, random());
      if (endpoint === undefined) {
        return maySendIcmp(allowance, atMs) ? failed("r", atMs) : failed("c", atMs + CONNECT_TIMEOUT_MS);
      }
      const condition = conditionAt(timelines[endpoint] ?? [], atMs);
      if (condition === "killed" || condition === "stopped") return failed("r", atMs);
      if (condition !== "silent") return reuse(endpoint, atMs);
      timedOut++;
      return failed("c", atMs + CONNECT_TIMEOUT_MS);
    },
    reuse,
    closedMs: (endpoint, sinceMs) => idleClosedMs(timelines[endpoint] ?? [], sinceMs),
  };
}
