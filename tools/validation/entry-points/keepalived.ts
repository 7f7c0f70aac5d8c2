/** A virtual address between d1 (master, or on its way back) and d2. */
import {
  masterDownMs,
  skewMs,
  staleNeighbourMs,
  stepsDownUnheard,
  type VrrpSettings,
} from "../../../src/cluster/entry-points/rules/vrrp.js";
import { addressPlay, type Whereabouts } from "./address.js";
import type { Chance } from "./client.js";
import { type DoorPlay, NotModelled } from "./play.js";
import type { DoorCase } from "./recording.js";

/** From when on the client's packets reach which host. */
type Reign = readonly [fromMs: number, host: string];

/** keepalived starts afresh within so long, its respawned child within so long; mostly much sooner. */
const START_UP_MS = 300;
const RESPAWN_MS = 180;

function startedMs(mostMs: number, draw: number): number {
  return mostMs * draw * draw;
}

export function keepalivedPlay(recorded: DoorCase): DoorPlay {
  const marks: DoorPlay["marks"] = recorded.ignoresGratuitousArp
    ? {}
    : { "d1 master": /^d1 Entering MASTER STATE/, "d2 master": /^d2 Entering MASTER STATE/ };
  return addressPlay(recorded, marks, (chance) => whereaboutsOf(recorded, chance));
}

function whereaboutsOf(recorded: DoorCase, chance: Chance): Whereabouts {
  const reigns = reignsOf(recorded, chance);
  const holder = (_: number, atMs: number) => reigns.findLast(([fromMs]) => fromMs <= atMs)?.[1] ?? "";
  const since = (host: string) => reigns.find(([fromMs, name]) => name === host && fromMs > 0)?.[0];
  // A deaf client hears of the new master long after its log does.
  const marks = recorded.ignoresGratuitousArp ? {} : { "d1 master": since("d1"), "d2 master": since("d2") };
  return { holder, marks };
}

function reignsOf({ event, settings: fields, ignoresGratuitousArp }: DoorCase, chance: Chance): Reign[] {
  const settings: VrrpSettings = {
    advertMs: 1000 * fields.numberOr("advert_s", 1),
    version: fields.numberOr("version", 2) === 3 ? 3 : 2,
  };
  const master = fields.numberOr("priority_master", 100);
  const backup = fields.numberOr("priority_backup", 100);
  const heardMs = settings.advertMs * chance();
  const takesOverMs = masterDownMs(settings, backup) - heardMs;
  const hearsMs = (ms: number) =>
    ignoresGratuitousArp ? Math.max(ms, staleNeighbourMs(chance(), chance())) : ms;
  const first: Reign = [-Infinity, "d1"];
  switch (event) {
    case "cut":
      return [first, [0, ""], [hearsMs(takesOverMs), "d2"]];
    case "stop":
    case "kill parent":
      return [first, [0, ""], [hearsMs(skewMs(settings, backup)), "d2"]];
    case "kill all":
      // The dead keepalived's host keeps the address and serves on until the backup announces itself.
      return ignoresGratuitousArp ? [first] : [first, [takesOverMs, "d2"]];
    case "kill vrrp process": {
      const backMs = startedMs(RESPAWN_MS, chance()) + masterDownMs(settings, master);
      const between: Reign[] = takesOverMs < backMs ? [[takesOverMs, "d2"]] : [];
      return [first, [0, ""], ...between, [backMs, "d1"]];
    }
    case "heal": {
      const before: Reign = [-Infinity, "d2"];
      if (!stepsDownUnheard(backup, chance())) return [before, [heardMs, "d1"]];
      return [before, [heardMs, ""], [heardMs + staleNeighbourMs(chance(), chance()), "d1"]];
    }
    case "reboot": {
      const before: Reign = [-Infinity, "d2"];
      if (fields.flagOr("nopreempt", false)) return [before];
      return [before, [startedMs(START_UP_MS, chance()) + masterDownMs(settings, master), "d1"]];
    }
    default:
      throw new NotModelled(`event "${event}"`);
  }
}
