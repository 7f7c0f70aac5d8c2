/**
 * The Secrets of clients. Sources: `credentialSecretName` and the default of `secret_name_template` in zalando/postgres-operator,
 * and `generatePostgresUserSecret` in CrunchyData/postgres-operator.
 */
import { type StoreSecrets, textsAt } from "../../kube/read/store-secrets.ts";
import { CRUNCHY_POSTGRES_CLUSTER } from "./crunchy.ts";
import { ZALANDO_POSTGRESQL } from "./zalando.ts";

const ZALANDO_SUFFIX = "credentials.postgresql.acid.zalan.do";

export const STORE_SECRETS: readonly StoreSecrets[] = [
  {
    group: ZALANDO_POSTGRESQL.group,
    kind: ZALANDO_POSTGRESQL.kind,
    secretsOf: (_, name) => [
      {
        name: new RegExp(`\\.${RegExp.escape(`${name}.${ZALANDO_SUFFIX}`)}$`),
        nameInAnyRelease: new RegExp(`\\.${RegExp.escape(ZALANDO_SUFFIX)}$`),
        services: [name],
      },
    ],
  },
  {
    group: CRUNCHY_POSTGRES_CLUSTER.group,
    kind: CRUNCHY_POSTGRES_CLUSTER.kind,
    secretsOf(cluster, name) {
      const users = cluster.in("spec", "users").present ? textsAt(cluster, "spec.users.name") : [name];
      return users.flatMap((user) => {
        const secret = {
          name: `${name}-pguser-${user}`,
          nameInAnyRelease: new RegExp(`-pguser-${RegExp.escape(user)}$`),
        };
        return [
          { ...secret, keys: /^pgbouncer-/, services: [`${name}-pgbouncer`] },
          { ...secret, services: [`${name}-primary`] },
        ];
      });
    },
  },
];
