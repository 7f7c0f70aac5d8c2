/** Generates Nodes, and snapshots in which generated applications run on random nodes. */
import { RandomStreams } from "../../src/engine/random.ts";
import type { Application } from "./applications.ts";

type Manifest = Record<string, unknown>;

export interface ClusterShape {
  readonly zones: number;
  readonly nodesPerZone: number;
  readonly cores: number;
}

export function generateNodes({ zones, nodesPerZone, cores }: ClusterShape): Manifest[] {
  return Array.from({ length: zones * nodesPerZone }, (_, index) => {
    const zone = "abcdef"[Math.floor(index / nodesPerZone)];
    const name = `node-${zone}${(index % nodesPerZone) + 1}`;
    const labels = { "kubernetes.io/hostname": name, "topology.kubernetes.io/zone": `zone-${zone}` };
    const allocatable = { cpu: String(cores), memory: `${4 * cores}Gi`, pods: "110" };
    return { apiVersion: "v1", kind: "Node", metadata: { name, labels }, status: { allocatable } };
  });
}

interface WorkloadManifest {
  readonly kind: string;
  readonly spec: { readonly template: { readonly spec: Manifest } };
}

/** The placement ignores the pods' own rules, as that of a cluster with a history can. */
export function generateSnapshot(
  seed: string,
  shape: ClusterShape,
  applications: readonly Application[],
): Manifest[] {
  const nodes = generateNodes(shape);
  const names = nodes.map(({ metadata }) => (metadata as { name: string }).name);
  const random = new RandomStreams(seed).stream("placement");
  const pods = applications.flatMap((application) =>
    Array.from({ length: application.pods }, (_, ordinal) =>
      podOf(application, ordinal, names[random.below(names.length)] ?? ""),
    ),
  );
  return [...nodes, ...applications.flatMap(({ manifests }) => manifests), ...pods];
}

function podOf({ namespace, name, manifests }: Application, ordinal: number, nodeName: string): Manifest {
  const { kind, spec } = manifests[0] as unknown as WorkloadManifest;
  const isStateful = kind === "StatefulSet";
  const owner = isStateful ? { kind, name } : { kind: "ReplicaSet", name: `${name}-5d8f7c6b4` };
  const claim = { name: "data", persistentVolumeClaim: { claimName: `data-${name}-${ordinal}` } };
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: {
      namespace,
      name: `${owner.name}-${ordinal}`,
      labels: { app: name, ...(!isStateful && { "pod-template-hash": "5d8f7c6b4" }) },
      ownerReferences: [{ apiVersion: "apps/v1", ...owner, uid: `uid-${owner.name}`, controller: true }],
    },
    spec: { ...spec.template.spec, nodeName, ...(isStateful && { volumes: [claim] }) },
    status: { phase: "Running", conditions: [{ type: "Ready", status: "True" }] },
  };
}
