/** The things that a failure can affect: as a scenario file names them (scopes), and after compilation (targets). */

/** A key of a failure's `scope`. `all` is not listed, because it only combines other scopes. */
export type FailureScope =
  | "node"
  | "nodeOf"
  | "rack"
  | "centre"
  | "site"
  | "cluster"
  | "controlPlane"
  | "link"
  | "between"
  | "etcdMember"
  | "apiServer"
  | "controllerManager"
  | "scheduler"
  | "entryPoint"
  | "external"
  | "storageClass"
  | "data"
  | "containersOf"
  | "sandboxesOf"
  | "eachNode"
  | "eachRack"
  | "eachCentre"
  | "eachCluster"
  | "eachLink"
  | "eachEtcdMember"
  | "eachApiServer";

export type FailureTarget =
  | { readonly kind: "node"; readonly node: number }
  | { readonly kind: "rack"; readonly rack: number }
  | { readonly kind: "centre"; readonly centre: number }
  | { readonly kind: "site"; readonly site: number }
  /** All nodes and control plane processes of a cluster. Its centres keep their power and their network. */
  | { readonly kind: "cluster"; readonly cluster: number }
  /** One direction of the link between two centres. */
  | {
      readonly kind: "link";
      readonly from: number;
      readonly to: number;
      /** Set if the router of `from` loses the carrier when the link goes down. */
      readonly losesCarrier?: true;
    }
  | { readonly kind: "etcdMember"; readonly member: number }
  | { readonly kind: "apiServer"; readonly instance: number }
  | { readonly kind: "controllerManager"; readonly centre: number }
  | { readonly kind: "scheduler"; readonly centre: number }
  /** A host that runs an entry point (such as a load balancer), by its index in `hostsOf(network.entryPoints)`. */
  | { readonly kind: "entryPoint"; readonly host: number }
  /**
   * The members of a store outside the cluster, such as `external/orders`: all, or those in one centre. For damaged data,
   * `of` can also be the name of an application.
   */
  | { readonly kind: "store"; readonly of: string; readonly centre?: number }
  /** The node that runs a workload (kind/namespace/name) or a pod (pod/namespace/name) when the failure begins. */
  | { readonly kind: "nodeOf"; readonly workload: string; readonly cluster?: number }
  /** The containers or sandboxes of a workload's pods, or of one pod. */
  | {
      readonly kind: "podsOf";
      readonly workload: string;
      readonly what: "containers" | "sandboxes";
      /** Set if the failure has a time to repair. The containers then crash again whenever they start. */
      readonly untilRepair?: true;
      /** Without it, the pods of all clusters are affected. */
      readonly cluster?: number;
    };

/** Whether the target consists of whole machines, rather than processes or links. */
export function isMachine({ kind }: FailureTarget): boolean {
  return ["node", "nodeOf", "rack", "centre", "site", "cluster"].includes(kind);
}
