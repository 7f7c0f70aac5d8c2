/** Finds the required placement rules of a store that a design cannot keep. Its own rules on zones replace them. */
import { clustersOf } from "../../cluster/model/clusters.ts";
import type { PodSpec } from "../../kube/api/pods.ts";
import { podSpecOf, subjectOf } from "../../kube/rules/workload-kinds.ts";
import { compileExpression } from "../../policies/framework/node-selector.ts";
import { hasOneCluster } from "../../scenario/designs/arrangement.ts";
import { acrossClustersOf } from "../../scenario/designs/replication.ts";
import type { StoreChoice } from "../../scenario/designs/stores.ts";
import { LABEL_REGION, LABEL_ZONE } from "../../topology/topology.ts";
import type { DesignBasis } from "./basis.ts";
import type { Design } from "./design.ts";

export interface LiftedRules {
  /** The centres that get a replica, although today's node affinity or node selector excludes them. */
  readonly forbidden: readonly string[];
  /** Whether replicas share a centre or site, although today's anti-affinity keeps them apart. */
  readonly sharesDomain: boolean;
}

export function liftedRules(choice: StoreChoice, design: Design, basis: DesignBasis): LiftedRules {
  const { sites, centres: all } = basis.model.topology;
  const specs = clustersOf(basis.model).flatMap(({ model }) =>
    model.objects.flatMap((one) => (subjectOf(one) === choice.store.of ? (podSpecOf(one) ?? []) : [])),
  );
  const labelsOf = (centre: string): Record<string, string> => ({
    [LABEL_ZONE]: centre,
    [LABEL_REGION]: sites[all.find(({ name }) => name === centre)?.site ?? -1]?.name ?? "",
  });
  const apartBy = specs
    .flatMap(({ affinity }) => affinity?.podAntiAffinity?.required ?? [])
    .map(({ topologyKey }) => topologyKey)
    .filter((key) => key === LABEL_ZONE || key === LABEL_REGION);
  const placements = placementsByCluster(choice, design, basis);
  return {
    forbidden: placements
      .flatMap(({ centres }) => centres)
      .filter((centre) => specs.every((spec) => !allows(spec, labelsOf(centre)))),
    sharesDomain: placements.some(({ centres, replicas }) =>
      apartBy.some((key) => new Set(centres.map((centre) => labelsOf(centre)[key])).size < replicas),
    ),
  };
}

/** It is empty for a store that keeps the rules in its manifests. */
function placementsByCluster(
  choice: StoreChoice,
  design: Design,
  basis: DesignBasis,
): { centres: readonly string[]; replicas: number }[] {
  const { centres, replicas } = choice;
  if (centres === undefined) return [];
  if (hasOneCluster(design)) return [{ centres, replicas }];
  const { home, remote } = basis;
  const standbyReplicas = acrossClustersOf(choice, design, basis)?.standbyReplicas ?? replicas;
  const others =
    design.layout === "clusterPerCentre" ? [...home, ...remote].slice(1).map((one) => [one]) : [remote];
  return [
    { centres, replicas },
    ...others.map((own) => ({ centres: own.slice(0, standbyReplicas), replicas: standbyReplicas })),
  ];
}

/** Only the rules on these labels count. */
function allows({ nodeSelector, affinity }: PodSpec, labels: Readonly<Record<string, string>>): boolean {
  const isInTerm = affinity?.nodeAffinity?.required?.some(({ matchExpressions }) =>
    matchExpressions.every((one) => !(one.key in labels) || compileExpression(one)({ name: "", labels })),
  );
  return (
    isInTerm !== false &&
    Object.entries(labels).every(([key, value]) => (nodeSelector[key] ?? value) === value)
  );
}
