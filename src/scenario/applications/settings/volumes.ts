/** Stores that may lose their data with their pods, although the simulation keeps it. */

import { ROLES } from "../../../cluster/applications/rules/model.ts";
import { ANNOTATION_OPERATOR } from "../../../kube/api/well-known.ts";
import type { RiskInput } from "../../schema/applications.ts";
import { dataStorageOf, dataVolumesOf } from "../data-storage.ts";
import { copiesOf, loses, type SettingRow } from "./row.ts";

const NO_VOLUME = "no persistent volume";

export const VOLUME_ROWS: readonly SettingRow[] = [
  {
    source: "https://kubernetes.io/docs/concepts/storage/volumes/#emptydir",
    find(store) {
      const holders = store.members.flatMap(({ role, workload }) => (ROLES[role].holdsData ? workload : []));
      const places = holders.map(dataStorageOf);
      if (places.length === 0 || places.some((one) => one !== "pod" && one !== "none")) return undefined;
      const copies = copiesOf(store);
      const lostWith = (setting: string, event: RiskInput["after"], pods = copies) =>
        loses(
          setting,
          `its data is lost with ${pods === 1 ? "one pod" : `${pods} pods at once`}`,
          event,
          pods - 1,
        );
      if (places.includes("none"))
        return [
          lostWith(NO_VOLUME, "deletion"),
          lostWith(NO_VOLUME, "jointRestart"),
          lostWith(NO_VOLUME, "jointLoss", store.holders),
        ];
      // Only a volume on disk outlasts a restart of its node. Operators use such an emptyDir.
      const isOnDisk = holders.some(
        (one) =>
          ANNOTATION_OPERATOR in one.object.metadata.annotations ||
          dataVolumesOf(one).some(({ emptyDir, ephemeral }) => emptyDir ?? ephemeral),
      );
      return isOnDisk ? undefined : lostWith("no volume on disk", "jointRestart");
    },
  },
];
