import { present } from "../base/assert.ts";
import { listText } from "../base/words.ts";
import { centresSkippingNext, deployedCentresOf } from "../cluster/entry-points/detours.ts";
import { nearestFirst } from "../cluster/entry-points/rules/nearest.ts";
import { centresNamedBy } from "../scenario/compile/locations.ts";
import type { EntryPointInput } from "../scenario/schema/entry-points.ts";
import type { Topology } from "../topology/topology.ts";
import type { DoubtReading, ReadingSources, Simplification } from "./shared/definition.ts";
import { REQUESTS, RESPONSE_TIMES } from "./shared/metrics.ts";
import { withEntryPoint } from "./shared/reading-changes.ts";

export const SIMPLIFICATION: Simplification = {
  name: "skippedEntryPoint",
  rank: 320,
  help: {
    description:
      "If the entry point behind a DNS name is not deployed in a centre, the record for that centre names its nodes.",
    when: "The name sent users to such a centre.",
    details: [
      "The DNS record for such a centre may point to the centre's nodes, and bypass the entry point. Seatrial assumes so only if the centre has nodes.",
    ],
  },
  remedy: {
    field: "network.entryPoints[].in",
    text: "list only the centres that have a record, or all that have the inner entry point",
    page: "../concepts/traffic.md#a-chain-of-entry-points",
  },
  metrics: [...REQUESTS, ...RESPONSE_TIMES],
  reliedOn: ({ facts }) =>
    (facts.skippedEntryPoints ?? []).map(({ name, centres }) => ({
      id: `${name} ${centres}`,
      of: "cluster",
      text: `users can enter at ${listText(centres)} without ${name}, which is not deployed there`,
    })),
  doubt: {
    rank: 80,
    reading: "The name resolves only to the centres that have that entry point.",
    assumed: "DNS can send users to a centre that lacks the next entry point",
    canRelieve: true,
    worse: readingsOf,
  },
};

/** The record for each centre that lacks the next entry point names the nearest one that has it. */
function readingsOf({ model }: ReadingSources): DoubtReading[] {
  const { topology, network } = model;
  return (network.entryPoints ?? []).flatMap((dns, position, chain) => {
    const skipping = centresSkippingNext(model, position);
    if (dns.kind !== "dns" || skipping.length === 0) return [];
    const next = present(chain[position + 1], "an entry point is skipped");
    const deployed = present(deployedCentresOf(next), "a skipped entry point has centres");
    const targetOf = (centre: number): number =>
      skipping.includes(centre)
        ? present(nearestFirst(topology, centre, deployed)[0], "an entry point is deployed somewhere")
        : centre;
    const places = listText(deployed.map((centre) => centreName(topology, centre)));
    return {
      of: next.name,
      worse: `all users have to pass ${next.name}, which is deployed only in ${places}`,
      fields: withEntryPoint(dns.name, (input) => withTargets(input, dns.centres, targetOf, topology)),
    };
  });
}

/** Rewrites each field that names locations, so that the name resolves to `targetOf` a centre instead of that centre. */
function withTargets(
  { prefer, weights, whenAllUnhealthy, failback, ...dns }: EntryPointInput,
  centres: readonly number[],
  targetOf: (centre: number) => number,
  topology: Topology,
): EntryPointInput {
  const targets = [...new Set(centres.map(targetOf))];
  const membersOf = (location: string): number[] => centresNamedBy(location, topology);
  /** A site or cluster keeps its name while it has a target. */
  const replacementOf = (location: string): string => {
    const members = membersOf(location);
    if (members.some((centre) => targets.includes(centre))) return location;
    const first = members.find((centre) => centres.includes(centre)) ?? members[0];
    return centreName(topology, targetOf(present(first, "a location has a centre")));
  };
  /** Each item of `prefer` and `weights` has to add a centre, so one that adds none joins the item that has its centres. */
  const merged = (items: readonly (readonly [string, number])[]): Map<string, number> => {
    const [sums, owners] = [new Map<string, number>(), new Map<number, string>()];
    for (const [written, weight] of items) {
      const location = replacementOf(written);
      const members = membersOf(location).filter((centre) => targets.includes(centre));
      for (const centre of members) if (!owners.has(centre)) owners.set(centre, location);
      const candidates = members.map((centre) => owners.get(centre));
      const owner = candidates.includes(location) ? location : present(candidates[0], "an item has a target");
      sums.set(owner, (sums.get(owner) ?? 0) + weight);
    }
    return sums;
  };
  const fallbackOf = (location: string): string => {
    const members = membersOf(location);
    const kept = members.filter((centre) => targetOf(centre) === centre);
    if (kept.length === members.length) return location;
    return centreName(topology, targetOf(present(kept[0] ?? members[0], "a location has a centre")));
  };
  return {
    ...dns,
    in: targets.map((centre) => centreName(topology, centre)),
    ...(prefer && { prefer: [...merged(prefer.map((location) => [location, 0])).keys()] }),
    ...(weights && { weights: Object.fromEntries(merged(Object.entries(weights))) }),
    ...(whenAllUnhealthy && {
      whenAllUnhealthy:
        typeof whenAllUnhealthy === "object"
          ? { fallback: fallbackOf(whenAllUnhealthy.fallback) }
          : whenAllUnhealthy,
    }),
    // Users never leave the only centre, so they need no failback.
    ...(failback && targets.length > 1 && { failback }),
  };
}

function centreName({ centres }: Topology, centre: number): string {
  return present(centres[centre], "the centre exists").name;
}
