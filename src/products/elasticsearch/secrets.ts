/** The Secrets of clients. Sources: pkg/apis/elasticsearch/v1/name.go of ECK, and pkg/builders/cluster.go of OpenSearch's operator. */
import { type StoreSecrets, secretsNamed, textsAt } from "../../kube/read/store-secrets.ts";
import { ECK_ELASTICSEARCH } from "./eck.ts";
import { OPENSEARCH_CLUSTERS } from "./opensearch.ts";

export const STORE_SECRETS: readonly StoreSecrets[] = [
  {
    group: ECK_ELASTICSEARCH.group,
    kind: ECK_ELASTICSEARCH.kind,
    secretsOf: (_, name) =>
      ["es-elastic-user", "es-http-certs-public"].map((suffix) => ({
        name: `${name}-${suffix}`,
        nameInAnyRelease: new RegExp(`-${suffix}$`),
        services: [`${name}-es-http`],
      })),
  },
  ...OPENSEARCH_CLUSTERS.map(
    ({ group, kind }): StoreSecrets => ({
      group,
      kind,
      secretsOf(cluster, name) {
        const [service = name] = textsAt(cluster, "spec.general.serviceName");
        const stated = textsAt(cluster, "spec.security.config.adminCredentialsSecret.name");
        return secretsNamed([`${name}-admin-password`, ...stated], service);
      },
    }),
  ),
];
