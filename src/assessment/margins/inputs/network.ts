/** The inputs for how soon requests take another path: the timers of entry points, and those of routing. */

import type { CompactRun } from "../../../base/metrics/replication.ts";
import { type Micros, SECOND } from "../../../base/units/time.ts";
import type { EntryPointModel } from "../../../cluster/entry-points/rules/model.ts";
import { usesEntryFailover } from "../../../cluster/model/network.ts";
import { mean } from "../../../engine/variates.ts";
import {
  detectingUs,
  reroutingUs,
  withDetectionTime,
  withEntryFailover,
  withEntryPoint,
  withRerouting,
} from "../changes.ts";
import { hasCause, hasStage, type MarginOutage } from "../outage.ts";
import type { InputKind } from "../types.ts";
import { isDefault, losesOnlyOneNode, type MarginInputRow, type MarginSources, timeInput } from "./row.ts";

/** A scenario has either one time in which users move to another centre, or entry points with timers of their own. */
export function entryPointTimers(sources: MarginSources): MarginInputRow[] {
  const { network } = sources.model;
  if (!usesEntryFailover(network))
    return (network.entryPoints ?? []).flatMap((entry) => timersOf(entry, sources));
  return [
    {
      ...timeInput(
        "entryDetection",
        "network.entryFailover",
        mean(network.entryFailoverUs),
        withEntryFailover,
      ),
      isAssumed: isDefault(sources, "entryFailover"),
      tookPart: waitedForUsersToMove,
    },
  ];
}

function timersOf(entry: EntryPointModel, { model, spec }: MarginSources): MarginInputRow[] {
  if (detectingUs(entry) === 0) return [];
  const of = `entryPoint/${entry.name}`;
  const entryInSpec = spec.network?.entryPoints?.find(({ name }) => name === entry.name) ?? {};
  const tookPart = (outage: MarginOutage): boolean =>
    outage.causes.some(({ object }) => object === of) ||
    (entry.kind === "dns" ? waitedForUsersToMove(outage) : hasStage(outage, "door", "balancer"));
  const timer = (
    input: InputKind,
    key: string,
    valueUs: Micros,
    withTime: (entry: EntryPointModel, timeUs: Micros) => EntryPointModel,
  ): MarginInputRow => ({
    ...timeInput(input, `network.entryPoints[].${key}`, valueUs, (changed, timeUs) =>
      withEntryPoint(changed, entry.name, (changedEntry) => withTime(changedEntry, timeUs)),
    ),
    of,
    isAssumed: !(key in entryInSpec),
    tookPart,
  });

  const detection = timer("entryDetection", detectionKeyOf(entry), detectingUs(entry), withDetectionTime);
  if (entry.kind !== "dns") return [detection];
  const checksOnlyCentres = entry.checkedService === undefined && model.network.entryPoints?.length === 1;
  const canAffect = (run: CompactRun): boolean => !checksOnlyCentres || !losesOnlyOneNode(model, run);
  return [
    { ...detection, canAffect, step: entry.check.everyUs / SECOND },
    { ...timer("dnsTtl", "ttl", entry.ttlUs, withTtl), canAffect },
  ];
}

/** The key of the entry point's field that decides how soon it notices a failure. */
function detectionKeyOf(entry: EntryPointModel): string {
  if (entry.kind === "vrrp") return "advert";
  if (entry.kind === "bgp") return entry.bfd ? "bfd" : "hold";
  return "check";
}

function withTtl(entry: EntryPointModel, ttlUs: Micros): EntryPointModel {
  return entry.kind === "dns" ? { ...entry, ttlUs } : entry;
}

function waitedForUsersToMove(outage: MarginOutage): boolean {
  return hasStage(outage, "clients", "name") || hasCause(outage, "entryFailover");
}

export function rerouting({ model }: MarginSources): MarginInputRow[] {
  const { routing } = model.topology;
  if (routing === undefined) return [];
  return [
    {
      ...timeInput("rerouting", "topology.routing", reroutingUs(routing), withRerouting),
      tookPart: (outage) => hasStage(outage, "rerouted"),
      canAffect: (run) => !losesOnlyOneNode(model, run),
    },
  ];
}
