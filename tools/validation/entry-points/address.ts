/** Simulates what clients observe when an address that several hosts can serve moves between them. */
import { type EntryPoint, type RandomSource, type Reply, simulateClients, stallsOf } from "./client.js";
import type { EntryPointModel } from "./model.js";
import type { EntryPointCase } from "./recording.js";
import type { Stalls } from "./stalls.js";

/** Where packets to the address are delivered during one trial. */
export interface AddressRouting {
  /**
   * Returns the host that a flow's packets reach at the given time, or "" if they are dropped. A flow is
   * identified by its hash in [0, 1).
   */
  holder(flow: number, atMs: number): string;
  /** A host that stays up while its server process is dead from `fromMs` on. */
  refuses?: { readonly host: string; readonly fromMs: number };
  /** Whether the router hashes all of a client's connections to the same next hop. */
  readonly oneFlow?: boolean;
  /**
   * Whether retransmissions are hashed again. This happens when sender and router share one Linux machine,
   * because the router reuses the socket's hash, which changes with each retransmission. A separate router
   * hashes addresses and ports, which do not change.
   */
  readonly rehashes?: boolean;
  readonly marks: Readonly<Record<string, number | undefined>>;
}

const CONNECT_TIMEOUT_MS = 1000;
/**
 * Linux retransmits a lost SYN at the moment when the client times out. This is the probability that the
 * retransmission wins the race. It always wins if the client is stalled.
 */
const RACE_WON = 0.02;
/**
 * When Linux transmits an unacknowledged request: immediately, after 200 ms, and then with exponential
 * backoff.
 */
const RESENT_MS = [0, 200, 600, 1400, 3000] as const;

interface Connection {
  readonly host: string;
  readonly flow: number;
}

export function addressModel(
  recorded: EntryPointCase,
  marks: EntryPointModel["marks"],
  routingOf: (random: RandomSource) => AddressRouting,
): EntryPointModel {
  const { intervalMs, observeMs, serviceMs: normalMs } = recorded;
  return {
    marks,
    isRandomized: true,
    intervalMs,
    observeMs,
    simulate: (random) => {
      const routing = routingOf(random);
      const stalls = stallsOf(observeMs, random);
      const entryPoint = addressEntryPoint(recorded, routing, stalls, random);
      return {
        ...simulateClients(entryPoint, { intervalMs, observeMs, normalMs, kept: true, stalls }, random),
        marks: routing.marks,
      };
    },
  };
}

function addressEntryPoint(
  { serviceMs, answerTimeoutMs }: EntryPointCase,
  routing: AddressRouting,
  stalls: Stalls,
  random: RandomSource,
): EntryPoint<Connection> {
  const clientFlow = random();
  const failed = (letter: string, endMs: number): Reply<Connection> => ({
    letter,
    endMs,
    server: "",
    link: undefined,
  });
  const refuses = (host: string, atMs: number) =>
    host === routing.refuses?.host && atMs >= routing.refuses.fromMs;
  /**
   * Sends a request on an established connection. It is answered by the connection's host, reset by any other
   * host, and retransmitted while packets are dropped.
   */
  const reuse = (link: Connection, atMs: number): Reply<Connection> => {
    if (refuses(link.host, atMs + serviceMs))
      return failed("x", Math.max(atMs, routing.refuses?.fromMs ?? atMs));
    for (const waitMs of RESENT_MS) {
      if (waitMs >= answerTimeoutMs) break;
      const sentMs = atMs + waitMs;
      const flow = waitMs > 0 && routing.rehashes === true ? random() : link.flow;
      const holder = routing.holder(flow, sentMs);
      if (holder === "") continue;
      if (holder !== link.host) return failed("R", sentMs);
      const endMs = sentMs + serviceMs;
      const then = routing.holder(flow, endMs);
      if (then === link.host) return { letter: "o", endMs, server: link.host, link };
    }
    return failed("t", atMs + answerTimeoutMs);
  };
  const connect = (flow: number, atMs: number): Reply<Connection> | undefined => {
    const host = routing.holder(flow, atMs);
    if (host === "") return undefined;
    return refuses(host, atMs) ? failed("r", atMs) : reuse({ host, flow }, atMs);
  };
  return {
    open: (atMs) => {
      const flow = routing.oneFlow === true ? clientFlow : random();
      const reply = connect(flow, atMs);
      if (reply !== undefined) return reply;
      const givenUpMs = atMs + CONNECT_TIMEOUT_MS;
      const isLate = stalls.heldMs(givenUpMs) > givenUpMs || random() < RACE_WON;
      const second = isLate ? connect(routing.rehashes === true ? random() : flow, givenUpMs) : undefined;
      return second ?? failed("c", givenUpMs);
    },
    reuse,
    closedMs: ({ host }, sinceMs) => {
      const { refuses } = routing;
      return refuses !== undefined && refuses.host === host && refuses.fromMs > sinceMs
        ? refuses.fromMs
        : Infinity;
    },
  };
}
