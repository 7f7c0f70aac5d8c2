/** An address announced by BGP from d1, d2, … to a router that shares flows among them. */
import {
  closingMs,
  DEFAULT_HOLD_MS,
  holdExpiresMs,
  type RouterLife,
  reconnectMs,
  routeGoneMs,
} from "../../../src/cluster/entry-points/rules/bgp.js";
import { nextHop } from "../../../src/cluster/entry-points/rules/ecmp.js";
import { addressPlay, type Whereabouts } from "./address.js";
import { lateDeathMs } from "./backends.js";
import type { Chance } from "./client.js";
import { type DoorPlay, NotModelled } from "./play.js";
import type { DoorCase } from "./recording.js";

/** A killed or stopped routing process closes its TCP session: the route goes within so long. */
const CLOSED_MS = 50;
/** The recordings' machine held one process in some 24 up for half a second between two lines of its log. */
const LATE_SHARE = 1 / 24;
const LATE_MS = 500;
/** BIRD's default `scan time`. */
const SCAN_S = 60;
/** How long BIRD keeps the routes of a neighbour that announced a graceful restart and vanished. */
const DEFAULT_RESTART_S = 120;

export function birdPlay(recorded: DoorCase): DoorPlay {
  const marks = { "route gone": /^d1: State changed to flush/, "session up": /^d1: State changed to up/ };
  return addressPlay(recorded, marks, (chance) => whereaboutsOf(recorded, chance));
}

/** `graceful restart time` of a door whose BIRD has `graceful restart on`; undefined without. */
function gracefulMs(config: string): number | undefined {
  const door = config.slice(config.indexOf("# door"));
  if (!/graceful restart on/.test(door)) return undefined;
  return 1000 * Number(/graceful restart time (\d+)/.exec(door)?.[1] ?? DEFAULT_RESTART_S);
}

/** How often the router looks at devices and at the kernel's routes. */
function scansOf(config: string): number[] {
  const [router = ""] = config.split("# door");
  return ["device", "kernel"].map((protocol) => {
    const found = new RegExp(`protocol ${protocol} \\{[^}]*scan time (\\d+)`).exec(router);
    return 1000 * Number(found?.[1] ?? SCAN_S);
  });
}

function whereaboutsOf({ event, settings, config, downForMs }: DoorCase, chance: Chance): Whereabouts {
  const doors = Array.from({ length: settings.numberOr("doors", 2) }, (_, index) => `d${index + 1}`);
  const others = doors.slice(1);
  const oneFlow = settings.numberOr("hash_policy", 1) === 0;
  const holdMs = settings.isNothing("hold_s") ? DEFAULT_HOLD_MS : 1000 * settings.number("hold_s");
  const router: RouterLife = { holdMs, otherSessions: others.length, scansMs: scansOf(config) };
  const expiresMs = () => holdExpiresMs(holdMs, chance(), chance(), chance());
  const route =
    (before: readonly string[], changeMs: number, after: readonly string[]) => (flow: number, atMs: number) =>
      nextHop(atMs < changeMs ? before : after, flow) ?? "";
  switch (event) {
    case "cut": {
      const bfd = settings.isNothing("bfd_ms")
        ? undefined
        : { intervalMs: settings.number("bfd_ms"), multiplier: settings.numberOr("bfd_multiplier", 5) };
      const expiredMs = routeGoneMs({ ...router, ...(bfd && { bfd }) }, "cut", chance);
      const goneMs = expiredMs + (bfd !== undefined && chance() < LATE_SHARE ? LATE_MS * chance() : 0);
      const routed = route(doors, goneMs, others);
      const holder = (flow: number, atMs: number) => {
        const door = routed(flow, atMs);
        return door === "d1" && atMs >= 0 ? "" : door;
      };
      return { holder, oneFlow, rehashes: !oneFlow, marks: { "route gone": goneMs } };
    }
    case "kill routing process":
    case "stop routing process": {
      // An orderly stop says that it is no restart.
      const keptMs = event.startsWith("kill") ? gracefulMs(config) : undefined;
      const closedMs = CLOSED_MS * chance() + (event.startsWith("kill") ? lateDeathMs(chance) : 0);
      const goneMs = keptMs === undefined ? closedMs : keptMs + closingMs(router, chance);
      return { holder: route(doors, goneMs, others), oneFlow, marks: { "route gone": goneMs } };
    }
    case "kill door process":
      return { holder: route(doors, 0, doors), refuses: { host: "d1", fromMs: 0 }, oneFlow, marks: {} };
    case "heal": {
      // The network came back so long after the router had given the session up; the door's own side ended around the same time.
      const routerMs = -downForMs;
      const doorMs = routerMs + expiresMs() - expiresMs();
      const side = (lostMs: number) => ({ lostMs, wait: chance() });
      const upMs = reconnectMs(side(routerMs), side(doorMs), chance);
      return { holder: route(others, upMs, doors), oneFlow, marks: { "session up": upMs } };
    }
    default:
      throw new NotModelled(`event "${event}"`);
  }
}
