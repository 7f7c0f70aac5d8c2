import type { Rejection } from "../framework/types.js";

/** With more resources than this, the set of insufficient ones no longer fits an exact integer. */
export const MOST_MEMORABLE = 50;

/** What Filter looks at for one pod. */
export interface FitState {
  readonly requests: readonly { readonly resource: number; readonly amount: number }[];
  /** Requests nothing at all: only the number of pods counts. */
  readonly bestEffort: boolean;
  /** Rejections by the set of insufficient resources, so that refusing allocates nothing. */
  readonly rejections: Map<number, Rejection>;
}

/** The reason of a node that has as many pods as it may. */
export const TOO_MANY_PODS = "Too many pods";

/** The reason of a node that lacks a resource. */
export function insufficient(resource: string): string {
  return `Insufficient ${resource}`;
}
