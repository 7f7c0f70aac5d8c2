/** Adds to the causes of failed requests the facts that do not change during a run. */
import type { CauseFacts, Placement } from "../../base/metrics/cause-facts.js";
import type { CauseRow } from "../../base/metrics/causes.js";
import { groupedBy } from "../../base/units/lists.js";
import { scaleTargetOf, subjectOf } from "../../kube/rules/workload-kinds.js";
import type { Model } from "../model/model.js";
import type { PodRecord } from "../store/records.js";
import type { ClusterStore } from "../store/store.js";
import { Placements } from "./placement.js";

/** `nodesOf` returns the nodes that a failure affected, given its name in failures.csv. */
export function withFacts(
  rows: readonly CauseRow[],
  model: Model,
  store: ClusterStore,
  nodesOf: (failure: string) => ReadonlySet<number> | undefined,
): CauseRow[] {
  if (rows.length === 0) return [];
  const stores = new Set(model.unreplicatedStores);
  const autoscalers = new Map(model.objects.map((object) => [scaleTargetOf(object), object]));
  const placementOf = placementFinder(model, store, nodesOf);
  return rows.map((row) => {
    const [autoscaler, placement] = [autoscalers.get(row.object), placementOf(row)];
    const facts: CauseFacts = {
      ...row.facts,
      ...(stores.has(row.object) && { holdsData: true }),
      ...(model.controlPlane.isManaged && { isControlPlaneManaged: true }),
      ...(autoscaler && { autoscaler: subjectOf(autoscaler) }),
      ...(placement && { placement }),
    };
    return Object.keys(facts).length === 0 ? row : { ...row, facts };
  });
}

/** The placement matters only if one failure took all replicas, or a quorum of them. */
function placementFinder(
  model: Model,
  store: ClusterStore,
  nodesOf: (failure: string) => ReadonlySet<number> | undefined,
): (row: CauseRow) => Placement | undefined {
  const known = new Map<string, Placement | undefined>();
  let placements: Placements | undefined;
  let podsOf: ReadonlyMap<string, readonly PodRecord[]> | undefined;
  return ({ kind, object, failure, fromUs }) => {
    if (failure === undefined || (kind !== "allReplicasLost" && kind !== "noQuorum")) return undefined;
    const key = `${object}\n${failure}`;
    if (known.has(key)) return known.get(key);
    const failed = nodesOf(failure) ?? new Set();
    podsOf ??= groupedBy(store.pods, ({ workload }) => workload);
    const lost = (podsOf.get(object) ?? []).filter(
      ({ node, boundUs, endedUs }) =>
        failed.has(node) && boundUs <= fromUs && (endedUs < 0 || endedUs >= fromUs),
    );
    const [pod] = lost;
    // If one member is too many to lose, it does not matter where the members are.
    const matters = pod !== undefined && (kind === "allReplicasLost" || lost.length > 1);
    placements ??= new Placements(model);
    const placement = matters
      ? placements.explain({ namespace: pod.namespace, ...pod.template }, ({ id }) => failed.has(id))
      : undefined;
    known.set(key, placement);
    return placement;
  };
}
