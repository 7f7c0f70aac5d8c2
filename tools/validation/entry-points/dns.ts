/** Models what a client observes when a DNS record changes or a resolver fails. */

import { type EntryPoint, type RandomSource, type Reply, simulateClients } from "./client.ts";
import { type EntryPointModel, NotModelled } from "./model.ts";
import type { EntryPointCase } from "./recording.ts";
import { lookUp, type ResolverState, readResolvConf, recordCachedMs } from "./rules/dns.ts";
import { fullAllowance, maySendIcmp } from "./rules/refusals.ts";

export function dnsModel(recorded: EntryPointCase): EntryPointModel {
  const client = {
    intervalMs: recorded.intervalMs,
    observeMs: recorded.observeMs,
    normalMs: recorded.serviceMs,
    kept: recorded.trials.some(({ kept }) => kept !== undefined),
  };
  const entryPointOf = /^resolver/.test(recorded.event) ? deadResolver : changedRecord;
  return {
    marks: {},
    isRandomized: false,
    intervalMs: recorded.intervalMs,
    observeMs: recorded.observeMs,
    simulate: (random) => ({ ...simulateClients(entryPointOf(recorded, random), client, random), marks: {} }),
  };
}

function changedRecord(
  { software, event, settings, serviceMs }: EntryPointCase,
  random: RandomSource,
): EntryPoint<string> {
  const created = event === "record created";
  if (!created && !/^record changed, old address (?:dead|alive)$/.test(event))
    throw new NotModelled(`event "${event}"`);
  const oldDies = event.endsWith("dead");
  const ttlMs = 1000 * settings.number(created ? "negative_ttl_s" : "ttl_s");
  // The clients were already querying before the record changed, so the cached answer has a uniformly random
  // remaining lifetime.
  const staleMs = recordCachedMs(ttlMs, 0, /dnsmasq/.test(software) ? "dnsmasq" : "unbound") * random();
  // Requests in flight when the old server dies are either reset ("R"), if it had not read them, or closed
  // ("x"). Choose one outcome for the whole trial, because several requests are in flight only after a
  // machine stall, and then all fail in the same way.
  const failureCode = random() < 0.5 ? "R" : "x";
  const answer = (server: string, atMs: number): Reply<string> => ({
    letter: "o",
    endMs: atMs + serviceMs,
    server,
    link: server,
  });
  const newServer = created ? "b1" : "b2";
  return {
    open: (atMs) => {
      if (atMs >= staleMs) return answer(newServer, atMs);
      if (created) return { letter: "n", endMs: atMs, server: "", link: undefined };
      if (oldDies && atMs >= 0) return { letter: "r", endMs: atMs, server: "", link: undefined };
      if (oldDies && atMs + serviceMs > 0)
        return { letter: failureCode, endMs: 0, server: "", link: undefined };
      return answer("b1", atMs);
    },
    reuse: answer,
    closedMs: () => Infinity,
  };
}

function deadResolver(
  { event, config, serviceMs }: EntryPointCase,
  random: RandomSource,
): EntryPoint<string> {
  const killed = event === "resolver killed";
  if (!killed && event !== "resolver cut") throw new NotModelled(`event "${event}"`);
  const options = readResolvConf(config);
  const allowance = fullAllowance(0);
  let turn = Math.floor(random() * options.servers);
  const open = (atMs: number): Reply<string> => {
    const stateOf = (server: number): ResolverState => {
      if (server !== 0 || atMs < 0) return "well";
      return killed && maySendIcmp(allowance, atMs) ? "refuses" : "silent";
    };
    const { found, tookMs } = lookUp(options, stateOf, turn++);
    if (!found) return { letter: "d", endMs: atMs + tookMs, server: "", link: undefined };
    return { letter: "o", endMs: atMs + tookMs + serviceMs, server: "b1", link: "b1" };
  };
  return { open, reuse: (_, atMs) => open(atMs), closedMs: () => Infinity };
}
