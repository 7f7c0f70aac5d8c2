/** The settings that any store can have. */
import { inClients, mayStop, type SettingRow, stops } from "./row.ts";

export const COMMON_ROWS: readonly SettingRow[] = [
  {
    source: "https://kubernetes.io/docs/concepts/workloads/controllers/statefulset/#stable-network-id",
    find: (store) =>
      store.rule.election !== "none" &&
      store.holders > 1 &&
      inClients(store, ({ connections }) => {
        const [pod, ...others] = new Set(connections.map((connection) => connection.pod));
        const isMember = store.members.some(
          ({ workload }) => pod?.replace(/-\d{1,3}$/, "") === workload.object.metadata.name,
        );
        if (!isMember || others.length > 0) return undefined;
        const finding = stops(`only the address of ${pod}`, "that client cannot connect without this pod");
        // A former primary returns as a replica, so its client would still fail.
        return store.rule.serves === "primary" ? finding : mayStop(store, finding);
      }),
  },
];
