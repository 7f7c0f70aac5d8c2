/** The compiled form of `spec.requirements`, whose schema describes the fields. */
import type { FailureSelector } from "../../base/failures/failure-selectors.ts";
import type { Topology } from "../../topology/topology.ts";
import type { FailureModel } from "./failures.ts";

export const OUTAGE_KINDS = ["service", "quorum", "data", "down"] as const;
export const EXCUSABLE_HARMS = [...OUTAGE_KINDS, "pending", "unreplaced", "leaderless"] as const;

export interface RequirementsModel {
  readonly recoverFrom?: readonly FailureSelector[] | undefined;
  readonly capacity?: number | undefined;
  readonly capacityWithout: readonly { readonly site: string; readonly fraction: number }[];
  readonly allowPending: readonly string[];
  readonly standbys: readonly string[];
  readonly except: readonly {
    readonly of: string;
    readonly harms?: readonly (typeof EXCUSABLE_HARMS)[number][] | undefined;
    readonly under?: readonly FailureSelector[] | undefined;
  }[];
}

/** Returns the fraction of the load that must fit after the failure, and the site for which that is required. */
export function requiredCapacity(
  { requirements, topology }: { readonly requirements?: RequirementsModel; readonly topology: Topology },
  failure: Pick<FailureModel, "targets">,
): { readonly fraction: number; readonly site?: string } | undefined {
  const isLost = (site: string): boolean => {
    const lost = lostCentresOf(failure, topology);
    return topology.centres.every(
      (one) => topology.sites[one.site]?.name !== site || lost.includes(one.name),
    );
  };
  const { capacity: fraction, capacityWithout = [] } = requirements ?? {};
  return (
    capacityWithout.find(({ site }) => isLost(site)) ?? (fraction === undefined ? undefined : { fraction })
  );
}

/** Returns the centres that the failure affects as a whole, or whose cluster it does. */
export function lostCentresOf({ targets }: Pick<FailureModel, "targets">, { centres }: Topology): string[] {
  const lost = centres.filter(({ id, site, cluster = 0 }) =>
    targets.some(
      (one) =>
        (one.kind === "centre" && one.centre === id) ||
        (one.kind === "site" && one.site === site) ||
        (one.kind === "cluster" && one.cluster === cluster),
    ),
  );
  return lost.map(({ name }) => name);
}
