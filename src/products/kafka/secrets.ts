/** The Secrets of clients. Source: KafkaResources.java and KafkaUserModel.java of Strimzi. */
import { type StoreSecrets, secretsNamed } from "../../kube/read/store-secrets.ts";
import { STRIMZI_KAFKA } from "./strimzi.ts";

export const STORE_SECRETS: readonly StoreSecrets[] = [
  {
    group: STRIMZI_KAFKA.group,
    kind: STRIMZI_KAFKA.kind,
    secretsOf: (_, name) => secretsNamed([`${name}-cluster-ca-cert`], `${name}-kafka-bootstrap`),
  },
  {
    group: STRIMZI_KAFKA.group,
    kind: "KafkaUser",
    secretsOf(user, name) {
      const cluster = user.in("metadata", "labels", "strimzi.io/cluster").value;
      return typeof cluster === "string" ? secretsNamed([name], `${cluster}-kafka-bootstrap`) : [];
    },
  },
];
