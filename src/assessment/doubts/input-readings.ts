/** The worse readings of the warnings about the input (base/warnings.ts). */

import { CLOUD_PROVIDERS } from "../../kube/api/cloud-providers.ts";
import { MISSING_OBJECT_SCHEDULER_NAME } from "../../policies/profiles.ts";
import type { DoubtReading, ReadingChange, ReadingSources } from "./row.ts";

/** The pods that need an object which a cluster's manifests lack never start there. */
export function missingObjectReadings({ facts }: ReadingSources): DoubtReading[] {
  return (facts.inputDoubts ?? []).flatMap(({ warning, subjects, assumes, cluster, lacks }) => {
    const [of] = subjects;
    if (warning !== "missingObject" || cluster === undefined || of === undefined) return [];
    return {
      of,
      use: assumes,
      worse: `cluster ${cluster.name} really lacks ${lacks}`,
      // The pods of an operator or an add-on can be needed although no request reaches them.
      isTriedAlways: true,
      fields: withoutPods(cluster.name, subjects),
    };
  });
}

/**
 * Adds the load balancer with its provider's defaults, behind a DNS name and before an ingress controller. Its place among
 * entry points of other kinds is unknown, so the doubt then stays.
 */
export function missingLoadBalancerReadings({ spec, facts }: ReadingSources): DoubtReading[] {
  const provider = CLOUD_PROVIDERS.find((name) =>
    facts.inputDoubts?.some((doubt) => doubt.provider === name),
  );
  const hasPlace = (spec.network?.entryPoints ?? []).every(
    ({ kind }) => kind === "dns" || kind === "ingress",
  );
  if (provider === undefined || !hasPlace) return [];
  const fields: ReadingChange = ({ network }) => {
    const ofKind = (wanted: string) => (network?.entryPoints ?? []).filter(({ kind }) => kind === wanted);
    const added = { name: "cloud-load-balancer", kind: "cloudLoadBalancer", provider } as const;
    return { network: { ...network, entryPoints: [...ofKind("dns"), added, ...ofKind("ingress")] } };
  };
  return [{ of: "cluster", worse: "the cloud load balancer has its provider's default delays", fields }];
}

function withoutPods(clusterName: string, workloads: readonly string[]): ReadingChange {
  const added = workloads.map((of) => ({ of, schedulerName: MISSING_OBJECT_SCHEDULER_NAME }));
  return ({ clusters = [] }) => ({
    clusters: clusters.map((cluster) => {
      if (cluster.name !== clusterName) return cluster;
      const overrides = [...(cluster.workload?.overrides ?? []), ...added];
      return { ...cluster, workload: { ...cluster.workload, overrides } };
    }),
  });
}
