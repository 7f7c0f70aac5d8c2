/** What the reader of manifests needs to know about a storage system that serves its volumes over the network. */

import type { StorageClass } from "../api/storage.ts";
import type { Field } from "./field.ts";

export interface StorageDriver {
  /** Matches the provisioners of its classes, and the CSI drivers of its volumes. They work in every zone by default. */
  readonly provisioners: RegExp;
  /** Those whose CSIDriver has `attachRequired: false`. */
  readonly unattachedDrivers?: readonly string[];
  /** Matches those that a CSI controller attaches, although their names lack "csi". */
  readonly otherCsiDrivers?: RegExp;
  /** The parameters of a class that its files read. A reduced copy keeps them in every class, so none may hold a credential. */
  readonly parameters?: readonly string[];
  /** The parameters of a class with which a volume no longer works in every zone, and the values that have this effect. */
  readonly confiningParameters?: Readonly<Record<string, RegExp>>;
  /** Returns what the parameters say about the volumes of a class, or undefined if the class is not one of this system. */
  traitsOf?(provisioner: string, parameters: Field): StorageTraits | undefined;
  /** Its settings that apply to all of its classes. */
  readonly globalSettings?: {
    /** Whether an object that is not simulated, such as a ConfigMap, has any of them. */
    areIn(manifest: unknown): boolean;
    /** Is called for every class. `manifests` are those that `areIn` has accepted, in the order in which they were read. */
    appliedTo(storageClass: StorageClass, manifests: readonly unknown[]): StorageClass;
  };
}

export type StorageTraits = Pick<
  StorageClass,
  "replicas" | "isOnNodeOfPod" | "podDeletion" | "productSettings"
>;
