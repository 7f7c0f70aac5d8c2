/** The Secrets of a Cluster's clients. Source: pkg/specs/secrets.go and api/v1/cluster_types.go. */
import { type StoreSecrets, secretsNamed, textsAt } from "../../kube/read/store-secrets.ts";
import { GROUP } from "./operator.ts";

const STATED_SECRETS = [
  "superuserSecret",
  "bootstrap.initdb.secret",
  "bootstrap.recovery.secret",
  "bootstrap.pg_basebackup.secret",
  "managed.roles.passwordSecret",
];

export const STORE_SECRETS: readonly StoreSecrets[] = [
  {
    group: GROUP,
    kind: "Cluster",
    secretsOf: (cluster, name) =>
      secretsNamed(
        [
          `${name}-app`,
          `${name}-superuser`,
          ...STATED_SECRETS.flatMap((path) => textsAt(cluster, `spec.${path}.name`)),
        ],
        `${name}-rw`,
      ),
  },
];
