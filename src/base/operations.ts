/** The ordinary operations that a fix must not block. They are plain data, which results and workers share. */

/** Running all its replicas, scaling to its autoscaler's maximum, the drain of any of its nodes, or a rollout of one workload. */
export interface Operation {
  readonly kind: "running" | "scaling" | "drain" | "rollout";
  /** Such as `deployment/shop/web`. */
  readonly of: string;
  /** Set if the scenario has several clusters. */
  readonly cluster?: string;
  /** Set for a drain or a rollout that begins while the workload is at its autoscaler's maximum. */
  readonly isAtMaximum?: true;
}

/** An operation that gets further without some changes than with them. */
export interface BlockedOperation extends Operation {
  /** For running and scaling: the pods that run with the changes, and without them. */
  readonly pods?: { readonly after: number; readonly before: number };
  /** The ResourceQuota that refuses its pods. Without it, they find no node. */
  readonly quota?: string;
}

/** Such an operation can get part of the way. */
export function countsPods({ kind }: Pick<Operation, "kind">): boolean {
  return kind === "running" || kind === "scaling";
}

export function operationKey({ kind, of, cluster, isAtMaximum }: Operation): string {
  return JSON.stringify([kind, of, cluster, isAtMaximum]);
}
