import {
  countAt,
  loses,
  nameOf,
  type SettingRow,
  smallerGroup,
} from "../../scenario/applications/settings/row.ts";

export const NATS_ROWS: readonly SettingRow[] = [
  {
    source: "https://github.com/nats-io/nack: deploy/crds.yml",
    find: (store) =>
      ["Stream", "KeyValue", "ObjectStore", "Consumer"].flatMap((kind) =>
        store.resources("jetstream.nats.io", kind).flatMap((resource) => {
          // A consumer inherits the replicas of its stream.
          const size = countAt(resource.in("spec", "replicas")) ?? (kind === "Consumer" ? Infinity : 1);
          const isInMemory =
            (resource.in("spec", "storage").value ?? (kind === "Stream" && "memory")) === "memory";
          return [
            ...smallerGroup(store, `replicas=${size} in ${nameOf(resource)}`, size),
            ...(isInMemory
              ? [
                  loses(
                    `storage=memory in ${nameOf(resource)}`,
                    "its messages are lost if its servers stop together",
                    "jointRestart",
                    size - 1,
                  ),
                ]
              : []),
          ];
        }),
      ),
  },
  {
    source: "https://docs.nats.io/nats-concepts/jetstream/streams",
    find(store) {
      const size = Math.min(...store.all.counts("(?:--|num_|stream_)replicas"));
      return smallerGroup(store, `replicas=${size} in a stream`, size);
    },
  },
];
