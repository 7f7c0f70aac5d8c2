/** Taints and tolerations (Toleration.ToleratesTaint of k8s.io/api/core/v1). */

export type TaintEffect = "NoSchedule" | "PreferNoSchedule" | "NoExecute";

export interface Taint {
  readonly key: string;
  readonly value: string;
  readonly effect: TaintEffect;
}

export interface Toleration {
  /** The taint key to match. An empty string matches every key. */
  readonly key: string;
  /** `Gt` and `Lt` compare the taint's value with this one, as integers. */
  readonly operator: "Exists" | "Equal" | "Gt" | "Lt";
  readonly value: string;
  /** The taint effect to match. An empty string matches every effect. */
  readonly effect: TaintEffect | "";
  /** If undefined, the taint is tolerated indefinitely. */
  readonly tolerationSeconds?: number;
}

/** Whether the toleration matches the taint. tolerationSeconds is ignored. */
export function toleratesTaint(toleration: Toleration, taint: Taint): boolean {
  if (toleration.effect !== "" && toleration.effect !== taint.effect) return false;
  if (toleration.key !== "" && toleration.key !== taint.key) return false;
  const { operator, value } = toleration;
  if (operator === "Exists") return true;
  if (operator === "Equal") return value === taint.value;
  const [bound, actual] = [parseInt64(value), parseInt64(taint.value)];
  if (bound === undefined || actual === undefined) return false;
  return operator === "Gt" ? actual > bound : actual < bound;
}

/** Reads a signed 64-bit integer in canonical decimal form, as the operators Gt and Lt require. */
export function parseInt64(text: string): bigint | undefined {
  if (!/^(?:0|-?[1-9][0-9]{0,18})$/.test(text)) return undefined;
  const value = BigInt(text);
  return BigInt.asIntN(64, value) === value ? value : undefined;
}

/** Whether any of the tolerations matches the taint. */
export function isTolerated(tolerations: readonly Toleration[], taint: Taint): boolean {
  for (const toleration of tolerations) if (toleratesTaint(toleration, taint)) return true;
  return false;
}

/** Whether the tolerations match every NoSchedule and NoExecute taint. */
export function toleratesAll(tolerations: readonly Toleration[], taints: readonly Taint[]): boolean {
  return taints.every((taint) => taint.effect === "PreferNoSchedule" || isTolerated(tolerations, taint));
}

/** Returns the NoSchedule and NoExecute taints that keep a pod with these tolerations off a node. */
export function untoleratedTaints(tolerations: readonly Toleration[], taints: readonly Taint[]): Taint[] {
  return taints.filter((taint) => taint.effect !== "PreferNoSchedule" && !isTolerated(tolerations, taint));
}
