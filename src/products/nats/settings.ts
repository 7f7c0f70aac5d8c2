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
        store.resources("jetstream.nats.io", kind).flatMap((one) => {
          // A consumer inherits the replicas of its stream.
          const size = countAt(one.in("spec", "replicas")) ?? (kind === "Consumer" ? Infinity : 1);
          const isInMemory =
            (one.in("spec", "storage").value ?? (kind === "Stream" && "memory")) === "memory";
          return [
            ...smallerGroup(store, `replicas=${size} in ${nameOf(one)}`, size),
            ...(isInMemory
              ? [
                  loses(
                    `storage=memory in ${nameOf(one)}`,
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
