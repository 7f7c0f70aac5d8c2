/**
 * Moves the data of a workload to storage that has a replica in each zone. That is work by hand, because a volume cannot change
 * its class.
 *
 * It helps a workload that cannot replicate its data itself. Plain files, such as the uploads of WordPress, go to a shared file
 * system, which allows further replicas. Two writers would damage a database such as SQLite, so that gets a disk. Its pod can then
 * start in another zone, once the lost node has released the volume (node-fencing.ts).
 */
import { parseSubject } from "../../../base/metrics/subject.ts";
import { valueAt } from "../../../base/units/plain-data.ts";
import { nameText } from "../../../base/words.ts";
import type { Volume } from "../../../kube/api/pods.ts";
import { ASSUMED_PROVISIONER } from "../../../kube/api/provisioners.ts";
import type { Mapping } from "../../../kube/read/operators/manifest.ts";
import { dataStoreOf } from "../../../scenario/applications/data-stores.ts";
import { type Edit, keyOfManifest } from "../../manifests/edits.ts";
import { signOfLocalData } from "../../manifests/replication.ts";
import { itemsAt, setMembers } from "../../workloads/remedy.ts";
import { defineFixes, eachOf, failuresBehind, type Proposal, RANK, type Situation } from "../fix.ts";
import {
  claimOf,
  dataVolumesIn,
  newClass,
  POD_PATH,
  sizeOfVolume,
  type WrittenWorkload,
  writtenWorkloadOf,
} from "./single-pod.ts";

interface StorageKind {
  readonly className: string;
  readonly provisioner: string;
  readonly text: string;
  /** Set for a file system that several nodes can mount. */
  readonly isShared?: true;
}

const DISKS: StorageKind = { className: "multi-zone-disks", provisioner: ASSUMED_PROVISIONER, text: "disks" };
const FILES: StorageKind = {
  className: "multi-zone-files",
  provisioner: "nfs.csi.k8s.io",
  text: "a ReadWriteMany file system",
  isShared: true,
};

/** The default failover time of storage for which the scenario states none (scenario/storage/products.ts). */
const FAILOVER = "30s";

export const FIXES = defineFixes({
  spanningStorage: {
    rank: RANK.setting,
    alternatives: eachOf(spanningStorage(FILES), spanningStorage(DISKS)),
  },
  moreStorageZones: { rank: RANK.setting, alternatives: [[moreStorageZones]] },
});

/** For a class whose product keeps each volume in fewer zones than the cluster has. */
function moreStorageZones(situation: Situation): ReturnType<Proposal> {
  const { files, model, subject } = situation;
  const { name } = parseSubject(subject);
  const centres = centresFor(situation);
  const stores = model.placedStores?.filter((store) => store.name === subject) ?? [];
  if (
    centres.length < 3 ||
    stores.length === 0 ||
    stores.some((store) => store.centres.length >= centres.length)
  )
    return undefined;
  const entries = itemsAt(files.field(["storage"]), []);
  const existing = entries.find((entry) => entry.class === name);
  const entry = { ...existing, class: name, centres, replication: { mode: "semiSync" } };
  return {
    of: nameText(subject),
    summary: `keep a replica of each volume in ${centres.length} zones`,
    edits: files.set([], { storage: [...entries.filter((other) => other !== existing), entry] }),
    isWorkByHand: true,
    assumes: "the product allows that",
    caveats: ["Volumes take more disk space, and writes wait for more zones."],
  };
}

function spanningStorage(kind: StorageKind): Proposal {
  return (situation) => {
    const { subject } = situation;
    const written = writtenWorkloadOf(situation);
    const centres = centresFor(situation);
    if (written === undefined || centres.length < 2) return undefined;
    const { target } = written;
    const isDatabase = (dataStoreOf(target.workload.template.spec) ?? signOfLocalData(target)) !== undefined;
    const volumes = dataVolumesIn(target);
    const specs = volumes.map((volume) => (claimOf(volume, target) ?? volume.volumeClaimTemplate)?.spec);
    const isMoved = specs.some((spec) =>
      [DISKS, FILES].some(({ className }) => spec?.storageClassName === className),
    );
    const hasSharedVolume = specs.some((spec) => spec?.accessModes.includes("ReadWriteMany"));
    if (volumes.length === 0 || isMoved || (kind.isShared ? isDatabase : hasSharedVolume)) return undefined;
    const of = nameText(subject);
    return {
      of,
      summary: `move its data to ${kind.text} with replicas in ${centres.length} zones`,
      edits: [
        ...classEdits(situation, kind, centres, written),
        ...volumes.flatMap((volume) => volumeEdits(volume, kind, written)),
      ],
      isWorkByHand: true,
      assumes: `the storage fails over in ${FAILOVER}`,
      caveats: ["Such storage costs more, and writes wait for another zone."],
      questions: kind.isShared ? [{ text: `Can two pods of ${of} use its files at once?` }] : [],
      manualSteps: [
        `Create a StorageClass for ${kind.text} that the provider replicates between zones.`,
        `Stop ${of}, copy its data to a claim of that class, and start it with that claim.`,
      ],
    };
  };
}

/** Returns the centres with nodes in the largest site, unless a site is lost or has only one. Clusters share no volume. */
function centresFor(situation: Situation): string[] {
  const { topology, clusters } = situation.model;
  if (clusters !== undefined) return [];
  const all = topology.centres.filter(({ id }) => topology.nodes.some(({ centre }) => centre === id));
  const [largest = []] = [...Map.groupBy(all, ({ site }) => site).values()].sort(
    (a, b) => b.length - a.length,
  );
  const losesSite = failuresBehind(situation).some(({ targets }) =>
    targets.some(({ kind }) => kind === "site"),
  );
  return (losesSite || largest.length < 2 ? all : largest).map(({ name }) => name);
}

/** All workloads that move share one class. Two replicas have no majority, so the provider decides between them. */
function classEdits(
  { files }: Situation,
  { className, provisioner }: StorageKind,
  centres: readonly string[],
  { target, source }: WrittenWorkload,
): Edit[] {
  const creation = newClass(target, className, provisioner, source);
  if (creation.length === 0) return [];
  const entry = {
    class: className,
    centres,
    election: centres.length > 2 ? "quorum" : "provider",
    failover: FAILOVER,
  };
  return [...creation, ...files.set([], { storage: [...itemsAt(files.field(["storage"]), []), entry] })];
}

function volumeEdits(
  volume: Volume,
  { className, isShared }: StorageKind,
  { target, source }: WrittenWorkload,
): Edit[] {
  const members = {
    storageClassName: className,
    accessModes: [isShared ? "ReadWriteMany" : "ReadWriteOnce"],
  };
  const indexIn = (path: string[], nameOf: (item: Mapping) => unknown): number =>
    itemsAt(source.manifest, path).findIndex((item) => nameOf(item) === volume.name);
  const unbound = { ...members, volumeName: undefined, selector: undefined };
  if (volume.volumeClaimTemplate !== undefined) {
    const path = ["spec", "volumeClaimTemplates"];
    return setMembers(
      source,
      [...path, indexIn(path, (item) => valueAt(item, ["metadata", "name"])), "spec"],
      unbound,
    );
  }
  const claim = claimOf(volume, target);
  const writtenClaim = claim && target.manifests.editable("", claim);
  if (writtenClaim !== undefined) return setMembers(writtenClaim, ["spec"], unbound);

  const { namespace, name } = target.workload.metadata;
  const claimName = `${name}-${volume.name}`;
  const manifest = {
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: { name: claimName, namespace },
    spec: { ...members, resources: { requests: { storage: sizeOfVolume(volume, target) } } },
  };
  const path = [...POD_PATH, "volumes"];
  return [
    { op: "create", object: keyOfManifest(manifest), manifest, beside: source.key },
    {
      op: "set",
      object: source.key,
      path: [...path, indexIn(path, (item) => item.name)],
      value: { name: volume.name, persistentVolumeClaim: { claimName } },
    },
  ];
}
