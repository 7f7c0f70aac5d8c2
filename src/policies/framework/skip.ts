/**
 * The result of PreFilter or PreScore when the plugin does not apply to the pod. It is a shared constant
 * because it is the most common result.
 */
export const SKIP = { kind: "skip" } as const;
