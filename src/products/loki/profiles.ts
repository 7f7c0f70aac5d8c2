/**
 * The write path of Loki and Mimir. A distributor needs two of a series' three ingesters. Zone-aware ingesters
 * are three StatefulSets that form one set.
 */

import type { BuiltInProfile } from "../../scenario/applications/built-in-profile.ts";
import { INGESTERS_ROWS } from "./settings.ts";

export const INGESTERS: BuiltInProfile = {
  name: "ingesters",
  title: "Loki or Mimir ingesters",
  rank: 230,
  hasPartitionedData: true,
  sources: [
    "https://github.com/grafana/mimir: docs/sources/mimir/configure/configure-zone-aware-replication.md",
    "https://github.com/grafana/loki: production/helm/loki",
  ],
  assumes: "a majority of the ingesters is enough for every series",
  procedures: [],
  settingRows: INGESTERS_ROWS,
  workloads: [
    {
      image: "(^|/)(grafana-)?(loki|mimir|enterprise-(logs|metrics))$",
      when: ["-target[= ](ingester|write|all)\\b"],
      unless: ["replication[-_]factor\\W+1\\b", "ingest_storage:\\s+enabled: true"],
    },
    {
      image: "(^|/)(grafana-)?(loki|mimir|enterprise-(logs|metrics))$",
      when: ["-target[= ]distributor\\b"],
      role: "proxy",
      deployment: true,
    },
  ],
  groupBy: ["^label (?:app.kubernetes.io/instance|release)=(.*)", "^label app.kubernetes.io/name=(.*)"],
  rule: { serves: "quorum" },
};

export const PROFILES = [INGESTERS];
