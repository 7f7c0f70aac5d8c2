/** What differs between the simulated releases of etcd. The source is server/etcdserver/server.go at their tags. */
import { ETCD_MODEL_DEFAULTS, type EtcdModel } from "./model.ts";

export const ETCD_VERSION_DEFAULT = "3.5";

export type VersionSettings = Pick<EtcdModel, "snapshotCount" | "memorySnapshotCount" | "addNeedsAllVoters">;

interface Release {
  /** The patch release that a version without one stands for. */
  readonly defaultPatch: number;
  /** The first patch release in which `mayAddMember` needs a connection only to a quorum. */
  readonly addsWithQuorumFrom: number;
  readonly settings: VersionSettings;
}

const RELEASES: Readonly<Record<string, Release>> = {
  "3.5": {
    defaultPatch: 30,
    addsWithQuorumFrom: 30,
    settings: { snapshotCount: ETCD_MODEL_DEFAULTS.snapshotCount },
  },
  "3.6": {
    // kubeadm 1.34.3 installs this one.
    defaultPatch: 5,
    addsWithQuorumFrom: 11,
    settings: { snapshotCount: 10_000, memorySnapshotCount: 100 },
  },
};

/** Accepts `3.6`, `3.6.5` and an image's tag, such as `v3.6.5-0`. Returns undefined for a release that is not simulated. */
export function settingsOfVersion(version: string): VersionSettings | undefined {
  const [, minor = "", patch] = /^v?(\d+\.\d+)(?:\.(\d+)(?:-[\w.-]+)?)?$/.exec(version) ?? [];
  const release = RELEASES[minor];
  if (release === undefined) return undefined;
  const isStrict = Number(patch ?? release.defaultPatch) < release.addsWithQuorumFrom;
  return { ...release.settings, ...(isStrict && { addNeedsAllVoters: true }) };
}
