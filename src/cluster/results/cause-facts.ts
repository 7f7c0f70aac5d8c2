/** Adds to the causes of failed requests the facts that do not change during a run. */
import type { CauseFacts, Placement } from "../../base/metrics/cause-facts.js";
import type { CauseRow } from "../../base/metrics/causes.js";
import { groupedBy } from "../../base/units/lists.js";
import { scaleTargetOf, subjectOf } from "../../kube/rules/workload-kinds.js";
import type { TopologyNode } from "../../topology/topology.js";
import { quorumOf } from "../applications/rules/model.js";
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

/** The placement matters only if one failure took all replicas, or too many members for a quorum. */
function placementFinder(
  model: Model,
  store: ClusterStore,
  nodesOf: (failure: string) => ReadonlySet<number> | undefined,
): (row: CauseRow) => Placement | undefined {
  const known = new Map<string, Placement | undefined>();
  let placements: Placements | undefined;
  let podsOf: ReadonlyMap<string, readonly PodRecord[]> | undefined;
  const explain = (
    { kind, object, fromUs }: CauseRow,
    failed: ReadonlySet<number>,
  ): Placement | undefined => {
    placements ??= new Placements(model);
    podsOf ??= groupedBy(store.pods, ({ workload }) => workload);
    const application = model.applications?.find(({ name }) => name === object);
    const voters = kind === "allReplicasLost" ? undefined : application && quorumOf(application);
    const lost = (voters?.workloads ?? [object])
      .flatMap((workload) => podsOf?.get(workload) ?? [])
      .filter(
        ({ node, boundUs, endedUs }) =>
          failed.has(node) && boundUs <= fromUs && (endedUs < 0 || endedUs >= fromUs),
      );
    const first = lost.find(({ workload }) => workload === object) ?? lost[0];
    if (first === undefined) return undefined;
    const pod = { namespace: first.namespace, ...first.template };
    const hasFailed = ({ id }: TopologyNode): boolean => failed.has(id);
    if (kind === "allReplicasLost") return placements.explain(pod, hasFailed);
    const isQuorumLost = voters !== undefined && voters.members - lost.length < voters.quorum;
    return isQuorumLost ? placements.explainQuorum(pod, hasFailed, voters) : undefined;
  };
  return (row) => {
    const { kind, object, failure } = row;
    if (failure === undefined || !["allReplicasLost", "noQuorum", "noPrimary"].includes(kind))
      return undefined;
    const key = `${kind}\n${object}\n${failure}`;
    if (!known.has(key)) known.set(key, explain(row, nodesOf(failure) ?? new Set()));
    return known.get(key);
  };
}
