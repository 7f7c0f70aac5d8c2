/** The Secrets of clients. Sources: the types of both resources, and pkg/naming/secret.go of Percona's operator. */
import {
  fieldsAt,
  type StoreSecrets,
  secretsNamed,
  secretsSelectedAt,
  textsAt,
} from "../../kube/read/store-secrets.ts";
import { connectionSecretOf, MONGODB_COMMUNITY } from "./community-operator.ts";
import { PERCONA_MONGODB } from "./percona-operator.ts";

export const STORE_SECRETS: readonly StoreSecrets[] = [
  {
    group: MONGODB_COMMUNITY.group,
    kind: MONGODB_COMMUNITY.kind,
    secretsOf(resource, name) {
      const [service = `${name}-svc`] = textsAt(resource, "spec.statefulSet.spec.serviceName");
      const connections = fieldsAt(resource, "spec.users").map((user) => connectionSecretOf(name, user));
      return [
        ...secretsNamed(connections, service),
        ...secretsSelectedAt(resource, "spec.users.passwordSecretRef", service),
      ];
    },
  },
  {
    group: PERCONA_MONGODB.group,
    kind: PERCONA_MONGODB.kind,
    secretsOf(resource, name) {
      const [replicaSet = "rs0"] = textsAt(resource, "spec.replsets.name");
      const services = [`${name}-mongos`, `${name}-${replicaSet}`];
      const [systemUsers = "percona-server-mongodb-users"] = textsAt(resource, "spec.secrets.users");
      const generated = `${name}-custom-user-secret`;
      const connections = [
        `${name}-databaseadmin`,
        generated,
        ...textsAt(resource, "spec.users.passwordSecretRef.name"),
      ].map((secret) => `${secret}-conn-str`);
      return [
        ...secretsNamed([systemUsers, generated, ...connections], ...services),
        ...secretsSelectedAt(resource, "spec.users.passwordSecretRef", ...services),
      ];
    },
  },
];
