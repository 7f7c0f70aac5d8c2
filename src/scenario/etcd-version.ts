/** The fields for etcd's release, which a Scenario and an EtcdStudy share. */
import { z } from "zod";
import { present } from "../base/assert.ts";
import { ETCD_VERSION_DEFAULT, settingsOfVersion, type VersionSettings } from "../etcd/versions.ts";
import { optional } from "./fields.ts";
import { wholeNumber } from "./scalars.ts";

const error = "expected 3.5, 3.6 or one of their patch releases, such as 3.6.11";

export const ETCD_VERSION_FIELDS = {
  version: optional(
    z
      .union([z.string(), z.number()], { error })
      .refine((version) => settingsOfVersion(String(version)) !== undefined, { error }),
    "The release of etcd: 3.5 (which means 3.5.30), 3.6 (3.6.5, as with kubeadm 1.34), or a patch release such as 3.6.11.",
    ETCD_VERSION_DEFAULT,
  ),
  snapshotCount: optional(
    wholeNumber(1),
    "The number of applied log entries between snapshots on disk (etcd `--snapshot-count`). kubeadm sets 10000. Default: 100000 in 3.5, and 10000 in 3.6.",
  ),
};

export function compileEtcdVersion({
  version = ETCD_VERSION_DEFAULT,
  snapshotCount,
}: z.infer<z.ZodObject<typeof ETCD_VERSION_FIELDS>>): VersionSettings {
  const settings = present(settingsOfVersion(String(version)), "the schema has checked etcd's version");
  return { ...settings, snapshotCount: snapshotCount ?? settings.snapshotCount };
}
