import { type SettingRow, unflushed } from "../../scenario/applications/settings/row.ts";

export const ETCD_ROWS: readonly SettingRow[] = [
  {
    source: "https://etcd.io/docs/v3.5/op-guide/configuration/#unsafe-features",
    find: (store) =>
      store.ofStore.has(/unsafe.no.fsync(?!\W+false)/i) && unflushed("--unsafe-no-fsync", store),
  },
];
