/** PreFilter's or PreScore's answer where the plugin has nothing to say of the pod, as most have of most. */
export const SKIP = { kind: "skip" } as const;
