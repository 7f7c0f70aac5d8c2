import type { Field } from "../../kube/read/field.ts";
import { namespaceOf } from "../../kube/read/operators/custom-resources.ts";
import { podSpecOf } from "../../kube/rules/workload-kinds.ts";
import type { PeerProbe } from "../../scenario/applications/settings/ordered-start.ts";
import { ON } from "../../scenario/applications/settings/reader.ts";
import {
  countAt,
  type Finding,
  ifSet,
  loses,
  mayStop,
  nameOf,
  type SettingRow,
  type Store,
  smallerGroup,
} from "../../scenario/applications/settings/row.ts";

const REPLICATED_QUEUES = /type\W+(quorum|stream)/i;

export const RABBITMQ_ROWS: readonly SettingRow[] = [
  {
    source: "https://www.rabbitmq.com/docs/classic-queues",
    find(store) {
      const { all, members } = store;
      const policies = partsOf(store, "Policy");
      const hasPolicy =
        all.has(/\bha-mode\b/) ||
        policies.some((policy) => policy.in("spec", "definition", "ha-mode").present);
      // Version 4 has removed mirroring.
      const canMirror = members.some(({ workload }) =>
        podSpecOf(workload.object)?.containers.some(({ image }) => /rabbitmq:3\b/.test(image)),
      );
      if (hasPolicy && canMirror) return undefined;
      const effect = `messages are kept on only one node${hasPolicy ? ", and RabbitMQ 4 ignores ha-mode" : ""}`;
      const classic = (setting: string): Finding => mayStop(store, { setting, effect, after: "podLoss" });
      const queues = partsOf(store, "Queue");
      if (queues.length > 0)
        return queues.flatMap((queue) =>
          typeOf(queue, store) === "classic" ? classic(`the classic ${nameOf(queue)}`) : [],
        );
      const isImplied = hasPolicy || all.has(/queue[._-]?type\W+classic|"queues"\s*:\s*\[\s*\{/i);
      return (
        (all.has(/x-queue-type\W+classic/) || (isImplied && !all.has(REPLICATED_QUEUES))) &&
        classic("a classic queue")
      );
    },
  },
  {
    source: "https://www.rabbitmq.com/docs/quorum-queues#replication-factor",
    find(store) {
      const key = "x-quorum-initial-group-size";
      const stated = store.all.counts(`${key}|quorum_queue_initial_cluster_size|quorum_cluster_size`);
      const sizes = partsOf(store, "Queue")
        .filter((queue) => typeOf(queue, store) === "quorum")
        .map((queue) => countAt(queue.in("spec", "arguments", key)) ?? stated[0] ?? 3);
      const size = Math.min(...(sizes.length > 0 ? sizes : stated));
      return smallerGroup(store, `a quorum queue of group size ${size}`, size);
    },
  },
  {
    source: "https://www.rabbitmq.com/docs/partitions",
    find: (store) =>
      ifSet(store.ofStore, ["cluster_partition_handling"], ["ignore"], (setting) => ({
        setting,
        effect: "it stays split after a partition until nodes are restarted",
        after: "partition",
      })) ??
      (!store.all.has(REPLICATED_QUEUES) &&
        partsOf(store, "Queue").every((queue) => typeOf(queue, store) === "classic") &&
        ifSet(store.ofStore, ["cluster_partition_handling"], ["autoheal"], (setting) =>
          loses(setting, "the losing side of a partition discards its changes", "partition"),
        )),
  },
];

/** Every check but `ping` needs a node that has booted, and the listeners open only then. */
const HAS_BOOTED =
  /check_(running|local_alarms|alarms|port_|protocol_|virtual_hosts)|node_health_check|await_startup|rabbitmq(ctl|-diagnostics)( -\S+)* status|\/api\/(health|aliveness)|^tcpSocket (1?567[12]|amqp|management)/;

/** Khepri is the default metadata store since 4.2, which is older than what the tags without a minor version stand for. */
const WITH_KHEPRI = /rabbitmq($|:(4\.([2-9]|\d\d)|4(?![.\d])|[5-9]\b|latest|management|alpine))/;

export const BOOT_PROBE: PeerProbe = {
  pattern: HAS_BOOTED,
  source: "https://www.rabbitmq.com/docs/clustering#restarting-readiness-probes",
  waitsFor({ ofStore, members }) {
    const hasKhepri =
      ofStore.has(/feature_flags\W.*(?<!-)\bkhepri_db/i) ||
      members.some(({ workload }) =>
        podSpecOf(workload.object)?.containers.some(({ image }) => WITH_KHEPRI.test(image)),
      );
    if (hasKhepri) return ["quorumAtStart"];
    const isForced =
      ofStore.word("force_boot", ON) !== undefined || ofStore.has(/rabbitmqctl force_boot|\/force_load\b/);
    return isForced ? [] : ["peer"];
  },
};

/** Returns the topology operator's resources for a cluster. One that is reached through a Secret can be any. */
function partsOf(store: Store, kind: string): Field[] {
  return store.resources("rabbitmq.com", kind).filter((part) => {
    const reference = part.in("spec", "rabbitmqClusterReference");
    const namespace = reference.at("namespace").value ?? namespaceOf(part);
    const name = reference.at("name").value;
    return store.members.some(
      ({ workload }) =>
        name === undefined ||
        (workload.namespace === namespace && workload.labels["app.kubernetes.io/name"] === name),
    );
  });
}

function typeOf(queue: Field, store: Store): unknown {
  const spec = queue.at("spec");
  const host = partsOf(store, "Vhost").find(
    (candidate) => candidate.in("spec", "name").value === (spec.at("vhost").value ?? "/"),
  );
  return (
    spec.at("type").value ||
    spec.in("arguments", "x-queue-type").value ||
    host?.in("spec", "defaultQueueType").value ||
    (store.ofStore.word("default_queue_type", ["quorum", "stream"]) ?? "classic")
  );
}
