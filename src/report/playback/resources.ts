/** The resources that the map shows, and their amounts as text. */
import type { Playback } from "./playback.ts";
import { oncePerPlayback } from "./state.ts";

export interface ShownResource {
  /** The index in the playback's `resources`. */
  readonly index: number;
  readonly label: string;
}

/** The resources that any pod requests: extended resources such as GPUs first, then CPU and memory. */
export const shownResources = oncePerPlayback(({ resources, pods, amounts }): readonly ShownResource[] => {
  const requests = [...new Set(pods.requests)].map((index) => amounts[index] ?? []);
  const used = resources.filter((_, index) => requests.some((list) => (list[index] ?? 0) > 0));
  const gpus = used.filter((name) => /gpu/i.test(name));
  const labelOf = (name: string): string => {
    if (name === "cpu") return "CPU";
    if (name === "memory") return "Memory";
    return gpus.length === 1 && gpus[0] === name ? "GPU" : name.replace(/^.*\//, "");
  };
  const rank = (name: string): number =>
    gpus.includes(name) ? 0 : name === "cpu" ? 1 : name === "memory" ? 2 : 3;
  return used
    .sort((a, b) => rank(a) - rank(b))
    .map((name) => ({ index: resources.indexOf(name), label: labelOf(name) }));
});

/** Formats an amount as a Kubernetes quantity with at most one decimal, such as `500m`, `3.5` or `12Gi`. */
export function quantityText({ resources }: Playback, resource: number, amount: number): string {
  const name = resources[resource] ?? "";
  const short = (value: number): number => Number(value.toFixed(1));
  if (name === "cpu") return amount > 0 && amount < 1_000 ? `${amount}m` : String(short(amount / 1_000));
  if (!/^(?:memory|ephemeral-storage|hugepages-)/.test(name)) return String(amount);
  let [value, suffix] = [amount, ""];
  for (const next of ["Ki", "Mi", "Gi", "Ti", "Pi"])
    if (value >= 1_024) [value, suffix] = [value / 1_024, next];
  return `${short(value)}${suffix}`;
}
