/** The OpenSearch operator, which has two API groups. Source: pkg/builders/cluster.go and pkg/helpers. */

import {
  antiAffinity,
  budget,
  COUNT,
  claim,
  HOSTNAME,
  or,
  pick,
  placementIn,
  service,
  statefulSet,
  timerVariables,
} from "../../kube/read/operators/manifest.ts";
import type { Operator } from "../../kube/read/operators/operator.ts";
import { ELASTIC_TIMERS } from "./eck.ts";

export const OPENSEARCH_CLUSTERS: readonly Operator[] = [
  openSearch("opensearch.org", "opensearch.org", 80),
  openSearch("opensearch.opster.io", "opster.io", 85),
];

/** The roles in the application of the pools with and without shards. */
const DATA_ROLES = { manager: "member", other: "replica" };
const OTHER_ROLES = { manager: "controller", other: "proxy" };

function openSearch(group: string, labelPrefix: string, rank: number): Operator {
  return {
    group,
    kind: "OpenSearchCluster",
    rank,
    fields: { text: ["component diskSize"], other: ["nodePools dashboards general pdb"] },
    expand({ name, spec }, context) {
      const cluster = { [`${labelPrefix}/opensearch-cluster`]: name };
      const pools = spec
        .at("nodePools")
        .list()
        .map((pool) => ({
          pool,
          replicas: pool.at("replicas").integer(COUNT),
          isManager: pool
            .at("roles")
            .strings()
            .some((role) => role === "cluster_manager" || role === "master"),
        }));
      const isCluster =
        pools.reduce((sum, { replicas }) => sum + replicas, 0) > 1 &&
        pools.some(({ isManager, replicas }) => isManager && replicas > 0);
      if (spec.in("dashboards", "enable").value === true)
        context.warn(spec.at("dashboards"), "dashboards", "their pods are missing");
      const objects = pools.flatMap(({ pool, replicas, isManager }) => {
        const component = pool.at("component").string();
        const selector = { ...cluster, [`${labelPrefix}/opensearch-nodepool`]: component };
        const roles = pool.at("roles").strings().includes("data") ? DATA_ROLES : OTHER_ROLES;
        const persistence = pool.at("persistence");
        const hasClaim = !persistence.present || persistence.at("pvc").present;
        const pods = statefulSet({
          name: `${name}-${component}`,
          replicas,
          selector,
          labels: [pool.at("labels")],
          pod: {
            ...placementIn(pool),
            affinity: or(pool.at("affinity"), { podAntiAffinity: antiAffinity(cluster, HOSTNAME, 100) }),
            containers: [
              {
                name: "opensearch",
                image: "opensearchproject/opensearch",
                resources: pool.at("resources"),
                ...timerVariables(
                  ELASTIC_TIMERS,
                  pool.at("additionalConfig"),
                  spec.in("general", "additionalConfig"),
                ),
              },
            ],
          },
          claims: hasClaim
            ? [claim("data", or(pool.at("diskSize"), "30Gi"), persistence.in("pvc", "storageClass"))]
            : [],
          application: isCluster
            ? {
                profile: "elasticsearch",
                group: `${name}-opensearch`,
                role: isManager ? roles.manager : roles.other,
              }
            : undefined,
        });
        const limit = pick(pool.at("pdb"), "minAvailable", "maxUnavailable");
        return pool.in("pdb", "enable").booleanOr(false)
          ? [pods, budget(`${name}-${component}-pdb`, selector, limit)]
          : [pods];
      });
      return [...objects, service(spec.in("general", "serviceName").stringOr(name), cluster, 9200)];
    },
  };
}
