/**
 * Builds stand-ins for the claims and volumes that a snapshot's running pods use but that are not in the
 * snapshot. A volume that is used on one node is assumed to be a disk in that node's zone, unless its class
 * says otherwise.
 */
import { parseNamespacedName } from "../../../base/metrics/subject.ts";
import { counted } from "../../../base/text-table.ts";
import { newMetadata, type ObjectMeta } from "../../api/metadata.ts";
import type { Node } from "../../api/nodes.ts";
import type { KubernetesObject } from "../../api/objects.ts";
import { type PersistentVolume, type PersistentVolumeClaim, withReplicaZone } from "../../api/storage.ts";
import { LABEL_ZONE } from "../../api/well-known.ts";

export function missingVolumes(objects: readonly KubernetesObject[]): {
  readonly added: readonly KubernetesObject[];
  readonly warnings: readonly string[];
} {
  const users = nodesByClaim(objects);
  const volumes = new Set<string>();
  const claims = new Map<string, PersistentVolumeClaim>();
  const volumeOfClaim = new Map<string, string>();
  for (const object of objects) {
    const { namespace, name } = object.metadata;
    if (object.kind === "PersistentVolumeClaim") claims.set(`${namespace}/${name}`, object);
    if (object.kind !== "PersistentVolume") continue;
    volumes.add(name);
    if (object.claimRef) volumeOfClaim.set(`${object.claimRef.namespace}/${object.claimRef.name}`, name);
  }
  const places = objects.filter(({ kind }) => kind === "StorageClass" || kind === "Node");
  const addedClaims = [...users]
    .filter(([key]) => !claims.has(key))
    .map(([key, nodes]) => claimFor(key, nodes.size, volumeOfClaim.get(key)));
  const addedVolumes = [...claims.values(), ...addedClaims].flatMap((claim) => {
    const { metadata, spec, phase } = claim;
    if (phase !== "Bound" || spec.volumeName === undefined || volumes.has(spec.volumeName)) return [];
    const [node] = users.get(`${metadata.namespace}/${metadata.name}`) ?? [];
    return [volumeFor(claim, spec.volumeName, zonesOf(claim, node, places))];
  });
  const [first] = addedVolumes;
  const warnings =
    first === undefined
      ? []
      : [
          `the manifests lack the PersistentVolume of ${counted(addedVolumes.length, "claim")} (first: ${first.claimRef?.namespace}/${first.claimRef?.name}); a ReadWriteOnce volume is assumed to be tied to the zone of its pod`,
        ];
  return { added: [...addedClaims, ...addedVolumes], warnings };
}

/** Returns the nodes on which running pods use each claim, by `namespace/name`. */
function nodesByClaim(objects: readonly KubernetesObject[]): Map<string, Set<Node>> {
  const nodes = new Map(
    objects.flatMap((node) => (node.kind === "Node" ? [[node.metadata.name, node]] : [])),
  );
  const users = new Map<string, Set<Node>>();
  for (const pod of objects) {
    if (pod.kind !== "Pod" || pod.status.phase !== "Running") continue;
    const node = nodes.get(pod.spec.nodeName ?? "");
    for (const { claimName } of pod.spec.volumes) {
      if (node === undefined || claimName === undefined) continue;
      const key = `${pod.metadata.namespace}/${claimName}`;
      users.set(key, (users.get(key) ?? new Set()).add(node));
    }
  }
  return users;
}

function claimFor(key: string, nodeCount: number, volumeName: string | undefined): PersistentVolumeClaim {
  const { namespace, name } = parseNamespacedName(key);
  return {
    kind: "PersistentVolumeClaim",
    metadata: metadataOf(namespace, name, { "pv.kubernetes.io/bind-completed": "yes" }),
    spec: {
      accessModes: [nodeCount > 1 ? "ReadWriteMany" : "ReadWriteOnce"],
      storage: 0n,
      storageClassName: "",
      volumeMode: "Filesystem",
      volumeName: volumeName ?? `assumed-${namespace}.${name}`,
    },
    phase: "Bound",
  };
}

/** Returns no zone for a volume that all zones can use. */
function zonesOf(
  { spec }: PersistentVolumeClaim,
  node: Node | undefined,
  objects: readonly KubernetesObject[],
): string[] {
  const zone = node?.metadata.labels[LABEL_ZONE];
  const own = objects.find(
    ({ kind, metadata }) => kind === "StorageClass" && metadata.name === spec.storageClassName,
  );
  const replication = own?.kind === "StorageClass" ? own.replication : undefined;
  if (zone === undefined || replication === "allZones") return [];
  if (replication === undefined) return [zone];
  return withReplicaZone(
    zone,
    objects.flatMap(({ kind, metadata }) => (kind === "Node" && metadata.labels[LABEL_ZONE]) || []),
  );
}

function volumeFor(
  { metadata, spec }: PersistentVolumeClaim,
  name: string,
  zones: readonly string[],
): PersistentVolume {
  const isShared = spec.accessModes.some((mode) => mode === "ReadWriteMany" || mode === "ReadOnlyMany");
  const nodeAffinity = [
    { matchExpressions: [{ key: LABEL_ZONE, operator: "In", values: zones } as const], matchFields: [] },
  ];
  return {
    kind: "PersistentVolume",
    metadata: metadataOf("", name, {}),
    storage: spec.storage,
    accessModes: spec.accessModes,
    storageClassName: spec.storageClassName ?? "",
    volumeMode: spec.volumeMode,
    claimRef: { namespace: metadata.namespace, name: metadata.name, uid: metadata.uid },
    ...(isShared || zones.length === 0 ? {} : { nodeAffinity }),
    ...(isShared ? {} : { csi: { driver: "example.com/disk", volumeHandle: name } }),
    phase: "Bound",
  };
}

function metadataOf(namespace: string, name: string, annotations: ObjectMeta["annotations"]): ObjectMeta {
  return newMetadata(name, { namespace, annotations });
}
