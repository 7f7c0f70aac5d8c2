/** Which volumes of a pod are attached to one node at a time: those that have to leave a dead node before the pod can start elsewhere. */
import type { AccessMode, ClaimSpec, KubernetesObject, StorageClass } from "../../kube/api/objects.js";
import { claimNameOf, podVolumesOf, VolumeTable } from "../../policies/framework/volumes.js";
import type { PodRecord } from "../store/records.js";

/**
 * Provisioners whose volumes are mounted over the network or lie on the node's own disk: their CSIDriver says
 * `attachRequired: false`, or they are no CSI drivers (as in each project's own manifests).
 */
const NOT_ATTACHED: readonly string[] = [
  "kubernetes.io/no-provisioner",
  "rancher.io/local-path",
  "microk8s.io/hostpath",
  "k8s.io/minikube-hostpath",
  "hostpath.csi.k8s.io",
  "topolvm.io",
  "openebs.io/local",
  "local.csi.openebs.io",
  "zfs.csi.openebs.io",
  "nfs.csi.k8s.io",
  "smb.csi.k8s.io",
  "cephfs.csi.ceph.com",
  "efs.csi.aws.com",
  "fsx.csi.aws.com",
  "file.csi.azure.com",
  "filestore.csi.storage.gke.io",
];
/** Provisioners of NFS shares are called after it, each in its own way. */
const NFS = /\bnfs\b/i;
/** One node at a time. */
const EXCLUSIVE: readonly AccessMode[] = ["ReadWriteOnce", "ReadWriteOncePod"];

export class AttachableVolumes {
  readonly #objects: VolumeTable;
  readonly #defaultClass: StorageClass | undefined;
  /** By `namespace/claim`. */
  readonly #known = new Map<string, boolean>();

  constructor(objects: readonly KubernetesObject[]) {
    this.#objects = VolumeTable.of(objects);
    this.#defaultClass = [...this.#objects.storageClasses].find(({ isDefault }) => isDefault);
  }

  /** Their claims as `namespace/name`. */
  of({ namespace, name: podName, template: { spec } }: PodRecord): string[] {
    if (spec.volumes.length === 0) return [];
    const claims: string[] = [];
    for (const volume of podVolumesOf(spec)) {
      if (volume.kind === "disk") continue;
      const name = claimNameOf(volume, podName);
      const key = `${namespace}/${name}`;
      let attached = this.#known.get(key);
      if (attached === undefined) {
        const own = spec.volumes.find((one) => volume.kind !== "claim" && one.name === volume.name);
        const template = own?.ephemeral ?? own?.volumeClaimTemplate;
        attached = this.#isAttached(this.#objects.claim(namespace, name)?.spec ?? template?.spec);
        this.#known.set(key, attached);
      }
      if (attached) claims.push(key);
    }
    return claims;
  }

  #isAttached(claim: ClaimSpec | undefined): boolean {
    if (claim === undefined || !claim.accessModes.every((mode) => EXCLUSIVE.includes(mode))) return false;
    const volume = claim.volumeName === undefined ? undefined : this.#objects.volume(claim.volumeName);
    const storageClass =
      claim.storageClassName === undefined
        ? this.#defaultClass
        : this.#objects.storageClass(claim.storageClassName);
    // A volume made by hand that names no driver is a share or a directory.
    const driver = volume === undefined ? storageClass?.provisioner : volume.object.csi?.driver;
    return driver !== undefined && !NOT_ATTACHED.includes(driver) && !NFS.test(driver);
  }
}
