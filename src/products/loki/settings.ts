import { doubting, ifSet, type SettingRow, stops } from "../../scenario/applications/settings/row.ts";

export const INGESTERS_ROWS: readonly SettingRow[] = [
  {
    source: "https://grafana.com/docs/loki/latest/get-started/components/#replication-factor",
    // An ingester that shuts down can leave the ring first, and then no write fails.
    find: doubting(({ ofStore }) =>
      ifSet(ofStore, ["replication_factor"], ["2"], (setting) =>
        stops(setting, "a write needs both of its ingesters"),
      ),
    ),
  },
];
