import { podSpecOf } from "../../kube/rules/workload-kinds.ts";
import { type SettingRow, stops } from "../../scenario/applications/settings/row.ts";
import { toleratedServers } from "./operator.ts";

export const MINIO_ROWS: readonly SettingRow[] = [
  {
    source: "https://github.com/minio/minio: docs/erasure/storage-class/README.md",
    find({ ofStore, holders, members }) {
      const parity = ofStore.count("storage_class_standard\\W+EC");
      if (parity === undefined) return undefined;
      const volumes = members[0] && podSpecOf(members[0].workload.object)?.volumes;
      const drives =
        ofStore.rangeSize(/\.\.\.\d+\}\S*\{(\d+)\.\.\.(\d+)\}/) ??
        (volumes?.filter((volume) => volume.volumeClaimTemplate).length || 1);
      // MinIO raises the parity of new objects while drives are offline, but cannot read the older ones.
      const tolerates = toleratedServers(holders, drives, parity);
      const effect = `requests fail without ${tolerates + 1} of its servers`;
      return { ...stops(`the parity EC:${parity}`, effect, tolerates), rule: { tolerates } };
    },
  },
];
