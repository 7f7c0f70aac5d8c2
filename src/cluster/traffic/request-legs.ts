/** Finds where successful requests go now, which is all that their time in the network depends on besides the links. */
import type { Commit } from "../applications/commit.ts";
import type { ClusterCore } from "../core.ts";
import type { Call } from "../discovery/discovery.ts";
import type { CentreFraction } from "../entry-points/entry-point.ts";
import { fractionAt, internalClient, type KnownTargets, NO_RETRY } from "./request-path.ts";
import type { Traffic } from "./traffic.ts";

/** A call, or the id of a Service for the requests of its users. */
export type Sender = Call | number;

/** The pods of one workload in one centre whose writes wait for the same commit. */
export interface Destination extends CentreFraction {
  readonly commit: Commit | undefined;
  readonly calls: readonly Call[];
}

/** The fractions leave out the requests that fail, so they can sum to less than 1. */
export interface Legs {
  readonly reads: readonly Destination[];
  readonly writes: readonly Destination[];
}

/** Returns the centres at which the users in `home` enter, each with the fraction of their requests that succeeds there. */
export function entriesOf(traffic: Traffic, service: number, home: number): CentreFraction[] {
  return traffic
    .entriesOf(home, service)
    .map(({ centre, fraction, via }) => ({
      centre,
      fraction: fraction * traffic.successRateAt(service, centre),
      ...(via && { via }),
    }))
    .filter(({ fraction }) => fraction > 0)
    .sort((a, b) => a.centre - b.centre);
}

/** Returns the destinations of the requests from each centre. */
export function legsOf(
  { model, network }: ClusterCore,
  { outcomes, clients }: Traffic,
  sender: Sender,
): Legs[] {
  const { discovery } = outcomes;
  const [service, client] =
    typeof sender === "number"
      ? [sender, { ...clients.of(sender), retryPolicy: NO_RETRY }]
      : [sender.callee, internalClient(sender.from)];
  const known: KnownTargets = new Map();
  const destinationsFrom = (entry: number): Destination[] => {
    const path = network.isCentrePowered(entry) ? outcomes.walk(service, entry, client, known) : [];
    if (path === "missing") return [];
    if (path === "outside")
      return [{ centre: entry, fraction: 1, commit: undefined, calls: discovery?.callsOf(service) ?? [] }];
    const found: (Omit<Destination, "fraction"> & { fraction: number })[] = [];
    for (const branch of path) {
      for (const endpoint of branch.targets.endpoints) {
        const { pod, centre, fate, commit } = endpoint;
        if (fate !== "served") continue;
        const calls = discovery?.callsFrom(pod.workload) ?? [];
        const fraction = fractionAt(endpoint, branch);
        const same = found.find(
          (one) => one.centre === centre && one.commit === commit && one.calls[0] === calls[0],
        );
        if (same !== undefined) same.fraction += fraction;
        else if (fraction > 0) found.push({ centre, fraction, commit, calls });
      }
    }
    return found.sort((a, b) => a.centre - b.centre);
  };
  return model.topology.centres.map(({ id }) => {
    const all = destinationsFrom(id);
    if (all.every(({ commit }) => commit === undefined)) return { reads: all, writes: all };
    return {
      reads: all.map((one) => ({ ...one, commit: one.commit?.ofReads })),
      writes: all
        .map((one) => ({ ...one, fraction: one.fraction * (1 - (one.commit?.failureRate ?? 0)) }))
        .filter(({ fraction }) => fraction > 0),
    };
  });
}
