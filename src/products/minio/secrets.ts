/** The Secrets with the keys of a Tenant's users. Source: pkg/apis/minio.min.io/v2/types.go. */
import { type StoreSecrets, secretsSelectedAt } from "../../kube/read/store-secrets.ts";
import { MINIO_TENANT } from "./operator.ts";

export const STORE_SECRETS: readonly StoreSecrets[] = [
  {
    group: MINIO_TENANT.group,
    kind: MINIO_TENANT.kind,
    secretsOf: (tenant) =>
      ["users", "configuration"].flatMap((field) => secretsSelectedAt(tenant, `spec.${field}`, "minio")),
  },
];
