/** An address that several hosts serve in turn or together: what its clients see while it moves. */
import { type Chance, type Door, playClients, type Reply, stallsOf } from "./client.js";
import type { DoorPlay } from "./play.js";
import type { DoorCase } from "./recording.js";
import type { Stalls } from "./stalls.js";

/** Where packets to the address go in one trial. */
export interface Whereabouts {
  /** The host that a flow's packets reach at a moment; "": none. A flow is a point in [0, 1). */
  holder(flow: number, atMs: number): string;
  /** From when on the host's server process is dead, while the host lives. */
  refuses?: { readonly host: string; readonly fromMs: number };
  /** All flows of a client are one to the router. */
  readonly oneFlow?: boolean;
  /**
   * What is sent again is hashed anew. So it is on one Linux machine, where the router takes the hash that the sending socket gave a packet and
   * changes at each repetition; routers of their own hash addresses and ports, which stay.
   */
  readonly rehashes?: boolean;
  readonly marks: Readonly<Record<string, number | undefined>>;
}

const CONNECT_TIMEOUT_MS = 1000;
/** Linux sends a lost SYN again when the client gives up. It wins by chance, and always where the client notices late. */
const RACE_WON = 0.02;
/** When Linux sends an unanswered request again: 200 ms later, and then after twice the wait each time. */
const RESENT_MS = [0, 200, 600, 1400, 3000] as const;

interface Link {
  readonly host: string;
  readonly flow: number;
}

export function addressPlay(
  recorded: DoorCase,
  marks: DoorPlay["marks"],
  whereabouts: (chance: Chance) => Whereabouts,
): DoorPlay {
  const { intervalMs, observeMs, serviceMs: normalMs } = recorded;
  return {
    marks,
    random: true,
    intervalMs,
    observeMs,
    play: (chance) => {
      const where = whereabouts(chance);
      const stalls = stallsOf(observeMs, chance);
      const door = addressDoor(recorded, where, stalls, chance);
      return {
        ...playClients(door, { intervalMs, observeMs, normalMs, kept: true, stalls }, chance),
        marks: where.marks,
      };
    },
  };
}

function addressDoor(
  { serviceMs, answerTimeoutMs }: DoorCase,
  where: Whereabouts,
  stalls: Stalls,
  chance: Chance,
): Door<Link> {
  const clientFlow = chance();
  const failed = (letter: string, endMs: number): Reply<Link> => ({
    letter,
    endMs,
    server: "",
    link: undefined,
  });
  const refuses = (host: string, atMs: number) =>
    host === where.refuses?.host && atMs >= where.refuses.fromMs;
  /** A request on a connection to a host: answered by it, reset by another, sent again while nobody hears. */
  const again = (link: Link, atMs: number): Reply<Link> => {
    if (refuses(link.host, atMs + serviceMs))
      return failed("x", Math.max(atMs, where.refuses?.fromMs ?? atMs));
    for (const waitMs of RESENT_MS) {
      if (waitMs >= answerTimeoutMs) break;
      const heardMs = atMs + waitMs;
      const flow = waitMs > 0 && where.rehashes === true ? chance() : link.flow;
      const holder = where.holder(flow, heardMs);
      if (holder === "") continue;
      if (holder !== link.host) return failed("R", heardMs);
      const endMs = heardMs + serviceMs;
      const then = where.holder(flow, endMs);
      if (then === link.host) return { letter: "o", endMs, server: link.host, link };
    }
    return failed("t", atMs + answerTimeoutMs);
  };
  const connect = (flow: number, atMs: number): Reply<Link> | undefined => {
    const host = where.holder(flow, atMs);
    if (host === "") return undefined;
    return refuses(host, atMs) ? failed("r", atMs) : again({ host, flow }, atMs);
  };
  return {
    open: (atMs) => {
      const flow = where.oneFlow === true ? clientFlow : chance();
      const reply = connect(flow, atMs);
      if (reply !== undefined) return reply;
      const givenUpMs = atMs + CONNECT_TIMEOUT_MS;
      const isLate = stalls.heldMs(givenUpMs) > givenUpMs || chance() < RACE_WON;
      const second = isLate ? connect(where.rehashes === true ? chance() : flow, givenUpMs) : undefined;
      return second ?? failed("c", givenUpMs);
    },
    again,
    closedMs: ({ host }, sinceMs) => {
      const { refuses } = where;
      return refuses !== undefined && refuses.host === host && refuses.fromMs > sinceMs
        ? refuses.fromMs
        : Infinity;
    },
  };
}
