/** How the kernel divides the cores of a saturated node: by weight, and what one pod leaves goes to the others. */

export interface CpuClaim {
  readonly wantedCores: number;
  readonly requestCores: number;
}

/** A pod without a request gets 2 of the 1,024 shares of a core (MinShares in pkg/kubelet/cm/helpers_linux.go). */
export function weightOf(requestCores: number): number {
  return Math.max(requestCores, 2 / 1_024);
}

/** Returns the most cores that a pod gets for each unit of its weight, or Infinity if all get what they want. */
export function coresPerWeight(cores: number, claims: readonly CpuClaim[]): number {
  const levelOf = ({ wantedCores, requestCores }: CpuClaim): number => wantedCores / weightOf(requestCores);
  let [left, weight] = [cores, claims.reduce((sum, one) => sum + weightOf(one.requestCores), 0)];
  for (const claim of claims.toSorted((a, b) => levelOf(a) - levelOf(b))) {
    if (levelOf(claim) > left / weight) return left / weight;
    left -= claim.wantedCores;
    weight -= weightOf(claim.requestCores);
  }
  return Number.POSITIVE_INFINITY;
}
