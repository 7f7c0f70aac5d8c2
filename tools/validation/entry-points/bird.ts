/**
 * Models an IP address that several hosts (d1, d2, …) announce to a router using BIRD's BGP. The router
 * distributes flows among the hosts by ECMP.
 */
import {
  closingMs,
  holdExpiresMs,
  type RouterActivity,
  reconnectMs,
  routeWithdrawalMs,
} from "../../../src/cluster/entry-points/rules/bgp.ts";
import { type AddressRouting, addressModel } from "./address.ts";
import { lateDeathMs } from "./backends.ts";
import type { RandomSource } from "./client.ts";
import { type EntryPointModel, NotModelled } from "./model.ts";
import type { EntryPointCase } from "./recording.ts";
import { nextHop } from "./rules/ecmp.ts";

/**
 * A killed or stopped routing process closes its TCP session, and the route is withdrawn within this time.
 */
const CLOSED_MS = 50;
/**
 * The probability that a stall of the recording machine delays BFD's detection of a failure, by up to
 * `LATE_MS`. This happened in about one trial out of 24.
 */
const LATE_PROBABILITY = 1 / 24;
const LATE_MS = 500;
/** BIRD's default `hold time`. */
export const DEFAULT_HOLD_MS = 240_000;
/** BIRD's default `scan time`. */
const SCAN_S = 60;
/** How long BIRD by default keeps the routes of a failed neighbour that supports graceful restart. */
const DEFAULT_RESTART_S = 120;

export function birdModel(recorded: EntryPointCase): EntryPointModel {
  const marks = { "route gone": /^d1: State changed to flush/, "session up": /^d1: State changed to up/ };
  return addressModel(recorded, marks, (random) => routingOf(recorded, random));
}

/**
 * Returns the announcing host's `graceful restart time`, or undefined unless it has `graceful restart on`.
 */
function gracefulMs(config: string): number | undefined {
  const host = config.slice(config.indexOf("# door"));
  if (!/graceful restart on/.test(host)) return undefined;
  return 1000 * Number(/graceful restart time (\d+)/.exec(host)?.[1] ?? DEFAULT_RESTART_S);
}

/** Returns the intervals at which the router scans devices and kernel routes. */
function scansOf(config: string): number[] {
  const [router = ""] = config.split("# door");
  return ["device", "kernel"].map((protocol) => {
    const found = new RegExp(`protocol ${protocol} \\{[^}]*scan time (\\d+)`).exec(router);
    return 1000 * Number(found?.[1] ?? SCAN_S);
  });
}

function routingOf(
  { event, settings, config, downForMs }: EntryPointCase,
  random: RandomSource,
): AddressRouting {
  const hosts = Array.from({ length: settings.numberOr("doors", 2) }, (_, index) => `d${index + 1}`);
  const others = hosts.slice(1);
  const oneFlow = settings.numberOr("hash_policy", 1) === 0;
  const holdMs = settings.isAbsent("hold_s") ? DEFAULT_HOLD_MS : 1000 * settings.number("hold_s");
  const router: RouterActivity = { holdMs, otherSessions: others.length, scansMs: scansOf(config) };
  const expiresMs = () => holdExpiresMs(holdMs, random(), random(), random());
  const route =
    (before: readonly string[], changeMs: number, after: readonly string[]) => (flow: number, atMs: number) =>
      nextHop(atMs < changeMs ? before : after, flow) ?? "";
  switch (event) {
    case "cut": {
      const bfd = settings.isAbsent("bfd_ms")
        ? undefined
        : { intervalMs: settings.number("bfd_ms"), multiplier: settings.numberOr("bfd_multiplier", 5) };
      const expiredMs = routeWithdrawalMs({ ...router, ...(bfd && { bfd }) }, "partitioned", random);
      const goneMs = expiredMs + (bfd !== undefined && random() < LATE_PROBABILITY ? LATE_MS * random() : 0);
      const routed = route(hosts, goneMs, others);
      const holder = (flow: number, atMs: number) => {
        const host = routed(flow, atMs);
        return host === "d1" && atMs >= 0 ? "" : host;
      };
      return { holder, oneFlow, rehashes: !oneFlow, marks: { "route gone": goneMs } };
    }
    case "kill routing process":
    case "stop routing process": {
      // An orderly shutdown notifies the peer, so graceful restart does not apply.
      const keptMs = event.startsWith("kill") ? gracefulMs(config) : undefined;
      const closedMs = CLOSED_MS * random() + (event.startsWith("kill") ? lateDeathMs(random) : 0);
      const goneMs = keptMs === undefined ? closedMs : keptMs + closingMs(router, random);
      return { holder: route(hosts, goneMs, others), oneFlow, marks: { "route gone": goneMs } };
    }
    case "kill door process":
      return { holder: route(hosts, 0, hosts), refuses: { host: "d1", fromMs: 0 }, oneFlow, marks: {} };
    case "heal": {
      // The network recovers at time 0, `downForMs` after the router dropped the BGP session. The announcing
      // host dropped the session at about the same time as the router.
      const routerMs = -downForMs;
      const hostMs = routerMs + expiresMs() - expiresMs();
      const side = (lostMs: number) => ({ lostMs, wait: random() });
      const upMs = reconnectMs(side(routerMs), side(hostMs), random);
      return { holder: route(others, upMs, hosts), oneFlow, marks: { "session up": upMs } };
    }
    default:
      throw new NotModelled(`event "${event}"`);
  }
}
