/**
 * Simulates what clients observe when a shared IP address, such as a keepalived virtual IP or an address
 * announced by BGP, moves between hosts.
 */
import { type EntryPoint, type RandomSource, type Reply, simulateClients, stallsOf } from "./client.ts";
import type { EntryPointModel } from "./model.ts";
import type { EntryPointCase } from "./recording.ts";
import type { Stalls } from "./stalls.ts";

/** Where packets to the address are delivered during one trial. */
export interface AddressRouting {
  /**
   * Returns the host that a flow's packets reach at the given time, or "" if they are dropped. A flow is
   * identified by its hash in [0, 1).
   */
  holder(flow: number, atMs: number): string;
  /**
   * If set, this host's server process is dead from `fromMs` on. The host stays up and refuses connections.
   */
  refuses?: { readonly host: string; readonly fromMs: number };
  /** Whether the router hashes all of a client's connections to the same next hop. */
  readonly oneFlow?: boolean;
  /**
   * Whether a retransmitted packet may be routed to a different host. This happens when the sender and the
   * router are on the same Linux machine, because the router then uses the socket's hash, which changes with
   * each retransmission. A separate router hashes addresses and ports, which do not change.
   */
  readonly rehashes?: boolean;
  readonly marks: Readonly<Record<string, number | undefined>>;
}

const CONNECT_TIMEOUT_MS = 1000;
/**
 * Linux retransmits a lost SYN after 1 s, which is also the client's connect timeout. This is the probability
 * that the retransmission comes first. It always comes first if the machine is stalled at that moment.
 */
const RACE_WON = 0.02;
/**
 * The times at which Linux sends and retransmits an unacknowledged request: immediately, after 200 ms, and
 * then with exponential backoff.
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
   * Sends a request on an established connection. If it reaches the host that holds the connection, it is
   * answered. Any other host resets the connection. If its packets are dropped, it is retransmitted.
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
