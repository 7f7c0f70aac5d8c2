/** Generates random storage objects of every kind that scheduling reads. */

import { RandomStreams } from "../../src/engine/random.ts";
import type { NodeSelectorRequirement, NodeSelectorTerm } from "../../src/kube/api/affinity.ts";
import type { PersistentVolume, PersistentVolumeClaim, VolumeObject } from "../../src/kube/api/storage.ts";
import { NO_PROVISIONER, SELECTED_NODE } from "../../src/policies/kubernetes/volume-claims.ts";
import { LABEL_HOSTNAME, LABEL_ZONE } from "../../src/topology/topology.ts";
import { selector } from "./small-cluster.ts";
import { claim, csiNode, GIB, meta, storageClass, volume, within } from "./small-volumes.ts";

const DRIVER = "csi.example.com";

/**
 * The names of the storage classes. The first three have static volumes and are named after those volumes'
 * node affinity. The last three provision volumes dynamically.
 */
const CLASSES = ["local", "zonal", "mixed", "anywhere", "restricted", "measured"] as const;

/**
 * Returns a claim's storage class, which is derived from the number in its name. A matching volume can thus
 * be pre-bound to the claim before the claim exists.
 */
function classOf(claimName: string): string {
  return CLASSES[Number(claimName.slice("claim-".length)) % CLASSES.length] as string;
}

export class RandomVolumes {
  readonly #random;
  readonly #nodes: number;

  /** The nodes are named n0, n1 and so on. */
  constructor(seed: number, nodes: number) {
    this.#random = new RandomStreams(`volumes/${seed}`).stream("objects");
    this.#nodes = nodes;
  }

  below(bound: number): number {
    return this.#random.below(bound);
  }

  pick<T>(...of: readonly T[]): T {
    return of[this.below(of.length)] as T;
  }

  labels(node: number): Record<string, string> {
    return {
      [LABEL_HOSTNAME]: `n${node}`,
      [LABEL_ZONE]: this.pick("a", "b", "c"),
      rack: this.pick("r1", "r2"),
      power: this.pick("p1", "p2"),
      // The `chassis` label is nearly as selective as the hostname. Two nodes share each value, and one node
      // in eight lacks the label.
      ...(this.below(8) > 0 && { chassis: `s${node >> 1}` }),
    };
  }

  /**
   * Returns the initial storage objects of a cluster. Each node's CSI driver can attach `limit` or `limit +
   * 1` volumes, or any number if `limit` is undefined.
   */
  objects(limit: number | undefined): VolumeObject[] {
    const nodes = Array.from({ length: this.#nodes }, (_, node) => `n${node}`);
    return [
      ...CLASSES.slice(0, 3).map((name) => storageClass(name, { provisioner: NO_PROVISIONER })),
      storageClass("anywhere"),
      storageClass("restricted", { allowedTopologies: [[{ key: "power", values: ["p1"] }]] }),
      storageClass("measured", { provisioner: "measured" }),
      { kind: "CSIDriver", metadata: meta("measured"), storageCapacity: true },
      ...nodes.flatMap((node): VolumeObject[] => [
        csiNode(node, limit === undefined ? limit : limit + this.below(2), [
          this.pick(LABEL_ZONE, "chassis"),
        ]),
        ...(this.below(3) === 0 ? [this.storageCapacity(node)] : []),
        ...(this.below(4) === 0 ? [this.#attachment(node)] : []),
        this.volume(),
        this.volume(),
      ]),
    ];
  }

  /** Returns a random volume. Names repeat, so it may replace an earlier one. */
  volume(): PersistentVolume {
    const name = this.#volumeName();
    const reservedFor = this.below(3) === 0 ? this.claimName() : undefined;
    const storageClassName =
      reservedFor === undefined
        ? this.pick("local", "local", "zonal", "mixed")
        : this.pick("local", classOf(reservedFor));
    const nodeAffinity = this.#affinity(storageClassName);
    return volume(name, {
      storageClassName,
      storage: GIB * this.pick(1n, 2n, 3n),
      csi: { driver: DRIVER, volumeHandle: name },
      ...(nodeAffinity !== undefined && { nodeAffinity }),
      ...(reservedFor !== undefined && { claimRef: { namespace: "default", name: reservedFor, uid: "" } }),
    });
  }

  claimName(): string {
    return `claim-${this.below(2 * this.#nodes)}`;
  }

  claim(name: string): PersistentVolumeClaim {
    const accessModes = [this.below(5) === 0 ? "ReadWriteOncePod" : "ReadWriteOnce"] as const;
    if (this.below(4) === 0) return claim(name, { accessModes, volumeName: this.#volumeName() });
    const annotations = this.below(12) === 0 ? { [SELECTED_NODE]: this.#node() } : {};
    const spec = { accessModes, storageClassName: classOf(name), storage: GIB * this.pick(1n, 2n) };
    return claim(name, spec, { metadata: { annotations } });
  }

  #node(): string {
    return `n${this.below(this.#nodes)}`;
  }

  #volumeName(): string {
    return `pv-${this.below(2 * this.#nodes)}`;
  }

  /**
   * Returns a CSIStorageCapacity that limits the size of the node's volumes in the storage class "measured"
   * to 1 or 2 GiB.
   */
  storageCapacity(node: string): VolumeObject {
    const scope = { storageClassName: "measured", nodeTopology: selector({ [LABEL_HOSTNAME]: node }) };
    return { kind: "CSIStorageCapacity", metadata: meta(node), volumeMax: GIB * this.pick(1n, 2n), ...scope };
  }

  #attachment(nodeName: string): VolumeObject {
    const attached = { attacher: DRIVER, nodeName, persistentVolumeName: this.#volumeName() };
    return { kind: "VolumeAttachment", metadata: meta(nodeName), ...attached };
  }

  #affinity(className: string): readonly NodeSelectorTerm[] | undefined {
    const host = within(LABEL_HOSTNAME, this.#node());
    const zone = this.pick(within(LABEL_ZONE, "a"), within("rack", "r1"));
    if (className !== "mixed") return className === "zonal" ? zone : host;
    const not = (key: string, value: string): NodeSelectorRequirement => ({
      key,
      operator: "NotIn",
      values: [value],
    });
    return this.pick<readonly NodeSelectorTerm[] | undefined>(
      undefined,
      [...host, ...zone],
      within("chassis", `s${this.below(this.#nodes >> 1)}`, `s${this.below(this.#nodes >> 1)}`),
      [{ matchExpressions: [...zone, ...host].flatMap((term) => term.matchExpressions), matchFields: [] }],
      [{ matchExpressions: [not(LABEL_HOSTNAME, this.#node())], matchFields: [] }],
      [{ matchExpressions: [], matchFields: [not("metadata.name", this.#node())] }],
    );
  }
}
