/**
 * Models a keepalived virtual IP address shared by the hosts d1 (the preferred master) and d2 (the backup).
 */
import {
  masterDownMs,
  skewMs,
  staleNeighbourMs,
  stepsDownSilently,
  type VrrpSettings,
} from "../../../src/cluster/entry-points/rules/vrrp.ts";
import { type AddressRouting, addressModel } from "./address.ts";
import type { RandomSource } from "./client.ts";
import { type EntryPointModel, NotModelled } from "./model.ts";
import type { EntryPointCase } from "./recording.ts";

/** The host that the client's packets reach from `fromMs` on. */
type Ownership = readonly [fromMs: number, host: string];

/** The maximum start-up times of keepalived and of a respawned child process. Most starts are much faster. */
const START_UP_MS = 300;
const RESPAWN_MS = 180;

function startedMs(maxMs: number, uniform: number): number {
  return maxMs * uniform * uniform;
}

export function keepalivedModel(recorded: EntryPointCase): EntryPointModel {
  const marks: EntryPointModel["marks"] = recorded.ignoresGratuitousArp
    ? {}
    : { "d1 master": /^d1 Entering MASTER STATE/, "d2 master": /^d2 Entering MASTER STATE/ };
  return addressModel(recorded, marks, (random) => routingOf(recorded, random));
}

function routingOf(recorded: EntryPointCase, random: RandomSource): AddressRouting {
  const owners = ownersOf(recorded, random);
  const holder = (_: number, atMs: number) => owners.findLast(([fromMs]) => fromMs <= atMs)?.[1] ?? "";
  const since = (host: string) => owners.find(([fromMs, name]) => name === host && fromMs > 0)?.[0];
  // Do not compare the times of keepalived's log entries if the client ignores gratuitous ARP, because the
  // client then switches hosts long after the entry.
  const marks = recorded.ignoresGratuitousArp ? {} : { "d1 master": since("d1"), "d2 master": since("d2") };
  return { holder, marks };
}

function ownersOf(
  { event, settings: fields, ignoresGratuitousArp }: EntryPointCase,
  random: RandomSource,
): Ownership[] {
  const settings: VrrpSettings = {
    advertMs: 1000 * fields.numberOr("advert_s", 1),
    version: fields.numberOr("version", 2) === 3 ? 3 : 2,
  };
  const master = fields.numberOr("priority_master", 100);
  const backup = fields.numberOr("priority_backup", 100);
  const sinceAdvertMs = settings.advertMs * random();
  const takesOverMs = masterDownMs(settings, backup) - sinceAdvertMs;
  const clientSwitchMs = (ms: number) =>
    ignoresGratuitousArp ? Math.max(ms, staleNeighbourMs(random(), random())) : ms;
  const first: Ownership = [-Infinity, "d1"];
  switch (event) {
    case "cut":
      return [first, [0, ""], [clientSwitchMs(takesOverMs), "d2"]];
    case "stop":
    case "kill parent":
      return [first, [0, ""], [clientSwitchMs(skewMs(settings, backup)), "d2"]];
    case "kill all":
      // When all keepalived processes are killed, d1 keeps the address. It serves until the backup sends a
      // gratuitous ARP, or indefinitely if the client ignores that.
      return ignoresGratuitousArp ? [first] : [first, [takesOverMs, "d2"]];
    case "kill vrrp process": {
      const backMs = startedMs(RESPAWN_MS, random()) + masterDownMs(settings, master);
      const between: Ownership[] = takesOverMs < backMs ? [[takesOverMs, "d2"]] : [];
      return [first, [0, ""], ...between, [backMs, "d1"]];
    }
    case "heal": {
      const before: Ownership = [-Infinity, "d2"];
      if (!stepsDownSilently(backup, random())) return [before, [sinceAdvertMs, "d1"]];
      return [before, [sinceAdvertMs, ""], [sinceAdvertMs + staleNeighbourMs(random(), random()), "d1"]];
    }
    case "reboot": {
      const before: Ownership = [-Infinity, "d2"];
      if (fields.flagOr("nopreempt", false)) return [before];
      return [before, [startedMs(START_UP_MS, random()) + masterDownMs(settings, master), "d1"]];
    }
    default:
      throw new NotModelled(`event "${event}"`);
  }
}
