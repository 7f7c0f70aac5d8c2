/** The Secrets of clients. Sources: the cluster operator's default user, and user_controller.go of the topology operator. */
import { type StoreSecrets, secretsNamed, textsAt } from "../../kube/read/store-secrets.ts";
import { RABBITMQ_CLUSTER } from "./operator.ts";

export const STORE_SECRETS: readonly StoreSecrets[] = [
  {
    group: RABBITMQ_CLUSTER.group,
    kind: RABBITMQ_CLUSTER.kind,
    secretsOf: (_, name) => secretsNamed([`${name}-default-user`], name),
  },
  {
    group: RABBITMQ_CLUSTER.group,
    kind: "User",
    secretsOf(user, name) {
      const [namespace] = textsAt(user, "spec.rabbitmqClusterReference.namespace");
      const secrets = [`${name}-user-credentials`, ...textsAt(user, "spec.importCredentialsSecret.name")];
      return secretsNamed(secrets, ...textsAt(user, "spec.rabbitmqClusterReference.name")).map((secret) => ({
        ...secret,
        namespace,
      }));
    },
  },
];
