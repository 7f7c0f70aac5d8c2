/** The Secrets with the passwords of clients. connections.ts has those with an address. Source: api/v1alpha1/{mariadb,user}_types.go. */
import {
  type StoreSecrets,
  secretsNamed,
  secretsSelectedAt,
  textsAt,
} from "../../kube/read/store-secrets.ts";
import { GROUP } from "./names.ts";

export const STORE_SECRETS: readonly StoreSecrets[] = [
  {
    group: GROUP,
    kind: "MariaDB",
    secretsOf: (database, name) => [
      ...secretsSelectedAt(database, "spec.passwordSecretKeyRef", ...servicesOf(name)),
      ...secretsSelectedAt(database, "spec.rootPasswordSecretKeyRef", ...servicesOf(name)),
      ...secretsNamed([`${name}-password`, `${name}-root`], ...servicesOf(name)),
    ],
  },
  {
    group: GROUP,
    kind: "User",
    secretsOf(user) {
      const [namespace] = textsAt(user, "spec.mariaDbRef.namespace");
      const services = textsAt(user, "spec.mariaDbRef.name").flatMap(servicesOf);
      return secretsSelectedAt(user, "spec.passwordSecretKeyRef", ...services).map((secret) => ({
        ...secret,
        namespace,
      }));
    },
  },
];

/** A standalone server has no Service for its primary. */
function servicesOf(database: string): string[] {
  return [`${database}-primary`, database];
}
