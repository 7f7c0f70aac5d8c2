/** The Secret with the password of a RedisFailover. Source: api/redisfailover/v1/types.go. */
import { type StoreSecrets, textsAt } from "../../kube/read/store-secrets.ts";
import { REDIS_FAILOVER } from "./operator.ts";

export const STORE_SECRETS: readonly StoreSecrets[] = [
  {
    group: REDIS_FAILOVER.group,
    kind: REDIS_FAILOVER.kind,
    secretsOf: (failover, name) =>
      textsAt(failover, "spec.auth.secretPath").map((secret) => ({
        name: secret,
        keys: /^password$/,
        services: [`rfrm-${name}`],
      })),
  },
];
