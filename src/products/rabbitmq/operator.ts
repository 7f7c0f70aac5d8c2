/** The RabbitMQ cluster operator. Source: api/v1beta1/rabbitmqcluster_types.go and internal/resource. It creates no budget. */
import {
  addressSecret,
  COUNT,
  claim,
  claimFrom,
  FOR_PEERS,
  or,
  pick,
  service,
  spread,
  statefulSet,
  timerVariables,
  ZONE,
} from "../../kube/read/operators/manifest.ts";
import type { Operator } from "../../kube/read/operators/operator.ts";

const DEFAULT_RESOURCES = { requests: { cpu: "1", memory: "2Gi" }, limits: { cpu: "2", memory: "2Gi" } };
export const NO_DEFAULT_SPREAD = "rabbitmq.com/disable-default-topology-spread-constraints";

export const RABBITMQ_CLUSTER: Operator = {
  group: "rabbitmq.com",
  kind: "RabbitmqCluster",
  rank: 90,
  assumes:
    "RabbitMQ's pods stop at once in a drain, although their preStop hook waits until the quorum can spare them",
  // The hook is in internal/resource/statefulset.go.
  quorumHook: {
    command: "await_online_quorum_plus_one",
    labels: { "app.kubernetes.io/component": "rabbitmq", "app.kubernetes.io/part-of": "rabbitmq" },
  },
  fields: { other: ["override"] },
  paths: () => ({ replicas: ["spec", "replicas"] }),
  afterScaling: "Existing quorum queues get a replica on a new node only when they are grown.",
  expand({ name, metadata, spec }) {
    const override = spec.in("override", "statefulSet", "spec");
    const replicas = override.at("replicas").integerOr(spec.at("replicas").integerOr(1, COUNT), COUNT);
    const selector = { "app.kubernetes.io/name": name };
    const storage = spec.in("persistence", "storage");
    const ownClaims = override
      .at("volumeClaimTemplates")
      .list()
      .map((one) => claimFrom("persistence", one));
    const claims =
      storage.present && storage.quantity() === 0n
        ? []
        : [claim("persistence", or(storage, "10Gi"), spec.in("persistence", "storageClassName"))];
    const isOrdered = override.at("podManagementPolicy").value === "OrderedReady";
    const isSpread = metadata.in("annotations", NO_DEFAULT_SPREAD).value !== "true";
    return [
      statefulSet({
        name: `${name}-server`,
        replicas,
        selector: { ...selector, "app.kubernetes.io/component": "rabbitmq" },
        labels: [{ "app.kubernetes.io/part-of": "rabbitmq" }],
        pod: {
          ...pick(spec, "affinity", "tolerations"),
          topologySpreadConstraints: isSpread ? [spread(selector, ZONE)] : [],
          terminationGracePeriodSeconds: or(spec.at("terminationGracePeriodSeconds"), 604_800),
          containers: [
            {
              name: "rabbitmq",
              image: or(spec.at("image"), "rabbitmq"),
              resources: or(spec.at("resources"), DEFAULT_RESOURCES),
              ...(isOrdered && { readinessProbe: { tcpSocket: { port: 5672 } } }),
              ...timerVariables(
                /\baten\b|poll_interval|net_ticktime/,
                spec.in("rabbitmq", "additionalConfig"),
                spec.in("rabbitmq", "advancedConfig"),
              ),
            },
          ],
        },
        template: override.at("template"),
        claims: ownClaims.length > 0 ? ownClaims : claims,
        isOrdered,
        application: replicas > 1 ? { profile: "rabbitmq" } : undefined,
      }),
      service(name, selector, 5672, pick(spec.at("service"), "type")),
      service(`${name}-nodes`, selector, 4369, FOR_PEERS),
      addressSecret(`${name}-default-user`, name, ["host", "connection_string"]),
    ];
  },
};
