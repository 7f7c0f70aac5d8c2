/**
 * With OrderedReady, a StatefulSet creates a pod only when the previous one is Ready. If the probe of that pod needs the
 * other members, a store whose pods were all deleted never starts again.
 */

import { type Readiness, ROLES } from "../../../cluster/applications/rules/model.ts";
import { podSpecOf } from "../../../kube/rules/workload-kinds.ts";
import { endsWithPod } from "../data-storage.ts";
import { ON } from "./reader.ts";
import { type Finding, minorityOf, type SettingRow, type Store } from "./row.ts";

/** Every check but `ping` needs a node that has booted, and the listeners open only then. */
const RABBITMQ_HAS_BOOTED =
  /check_(running|local_alarms|alarms|port_|protocol_|virtual_hosts)|node_health_check|await_startup|rabbitmq(ctl|-diagnostics)( -\S+)* status|\/api\/(health|aliveness)|^tcpSocket (1?567[12]|amqp|management)/;

/** Khepri is the default metadata store since 4.2, which is older than what the tags without a minor version stand for. */
const WITH_KHEPRI = /rabbitmq($|:(4\.([2-9]|\d\d)|4(?![.\d])|[5-9]\b|latest|management|alpine))/;

export const ORDERED_START_ROWS: readonly SettingRow[] = [
  {
    profiles: ["rabbitmq"],
    source: "https://www.rabbitmq.com/docs/clustering#restarting-readiness-probes",
    find(store) {
      const { own, members } = store;
      const hasKhepri =
        own.has(/feature_flags\W.*(?<!-)\bkhepri_db/i) ||
        members.some(({ workload }) =>
          podSpecOf(workload.object)?.containers.some(({ image }) => WITH_KHEPRI.test(image)),
        );
      if (hasKhepri) return waiting(store, RABBITMQ_HAS_BOOTED, "quorumAtStart");
      const isForced =
        own.word("force_boot", ON) !== undefined || own.has(/rabbitmqctl force_boot|\/force_load\b/);
      return !isForced && waiting(store, RABBITMQ_HAS_BOOTED, "peer");
    },
  },
  needingQuorum(
    "etcd",
    /endpoint health|etcd\/healthcheck\.sh|\/(health|readyz)\b(?!.*(serializable=true|exclude=linearizable))/,
    "https://github.com/etcd-io/etcd-operator/issues/130",
  ),
  needingQuorum(
    "cockroachdb",
    /\/health\?ready=1/,
    "https://github.com/cockroachdb/cockroach-operator/issues/470",
  ),
  needingQuorum(
    "nats",
    /\/healthz(?!.*js-(server-only|enabled))/,
    "https://github.com/nats-io/k8s/issues/1040",
  ),
  needingQuorum("consul", /\/v1\/status\/leader.*grep/, "https://github.com/hashicorp/consul-k8s"),
  needingQuorum(
    "elasticsearch",
    /_cluster\/health(?!.*local=true)/,
    "https://github.com/elastic/cloud-on-k8s/issues/2248",
  ),
];

function needingQuorum(profile: string, probe: RegExp, source: string): SettingRow {
  return {
    profiles: [profile],
    source,
    find: (store) => waiting(store, probe, "quorum") || waiting(store, probe, "quorumAtStart"),
  };
}

/** Members without a volume have forgotten each other, and form a new cluster as they did at first. */
function waiting({ members, voters }: Store, probe: RegExp, readiness: Readiness): Finding | false {
  const kinds = readiness === "quorum" ? ["readinessProbe"] : ["readinessProbe", "startupProbe"];
  const isOrdered = members.some(({ role, workload }) => {
    const { object, replicas, reader } = workload;
    return (
      ROLES[role].votes &&
      replicas > 1 &&
      object.kind === "StatefulSet" &&
      object.podManagementPolicy === "OrderedReady" &&
      !endsWithPod(workload) &&
      reader.configuration.probesOf(object, kinds).some((line) => probe.test(line))
    );
  });
  return (
    isOrdered && {
      setting: "podManagementPolicy OrderedReady and a probe that needs its peers",
      effect: "its pods can wait for each other after a restart",
      harms: "requests",
      after: "deletion",
      tolerates: readiness === "peer" ? voters - 1 : minorityOf(voters),
      fact: { readiness },
      worse: { readiness },
    }
  );
}
