/** A server behind a door as the network shows it, and what becomes of a request sent to it. Times in ms, of one clock. */

/**
 * `killed`: its kernel refuses, what was in flight is cut off. `stopped`: the same after an orderly end, in which what was in flight is
 * finished. `silent`: the host is gone from the network. `hanging`: accepts and never answers. `erring`: answers each request with 500.
 */
export type Condition = "well" | "killed" | "stopped" | "silent" | "hanging" | "erring";

/** From when on a server is in a condition. */
export interface Spell {
  readonly fromMs: number;
  readonly condition: Condition;
}

/** The condition at a moment; before the first spell a server is well. */
export function conditionAt(life: readonly Spell[], atMs: number): Condition {
  let condition: Condition = "well";
  for (const spell of life) {
    if (spell.fromMs > atMs) break;
    condition = spell.condition;
  }
  return condition;
}

/** What comes back on an established connection. */
export interface Answer {
  readonly kind: "answer" | "error" | "closed" | "nothing";
  readonly atMs: number;
}

/** What becomes of a request that reaches a server at `atMs` and needs `serviceMs`. */
export function answerOf(life: readonly Spell[], atMs: number, serviceMs: number): Answer {
  const condition = conditionAt(life, atMs);
  const doneMs = atMs + serviceMs;
  if (condition === "killed" || condition === "stopped") return { kind: "closed", atMs };
  if (condition === "silent") return { kind: "nothing", atMs: Infinity };
  if (condition === "hanging") {
    const endMs = life.find((spell) => spell.fromMs > atMs && spell.condition === "killed")?.fromMs;
    return endMs === undefined ? { kind: "nothing", atMs: Infinity } : { kind: "closed", atMs: endMs };
  }
  for (const spell of life) {
    if (spell.fromMs <= atMs || spell.fromMs > doneMs) continue;
    if (spell.condition === "killed") return { kind: "closed", atMs: spell.fromMs };
    if (spell.condition === "silent") return { kind: "nothing", atMs: Infinity };
  }
  return { kind: condition === "erring" ? "error" : "answer", atMs: doneMs };
}

/** When the server's side closes a connection that idles since `sinceMs`: Infinity if never. */
export function idleClosedMs(life: readonly Spell[], sinceMs: number): number {
  for (const { fromMs, condition } of life) {
    if (fromMs > sinceMs && (condition === "killed" || condition === "stopped")) return fromMs;
  }
  return Infinity;
}

/**
 * Smooth weighted round robin: each server earns its weight, the richest is taken and pays for all. `credits` is the state and is changed.
 * Servers of weight 0 are out. Undefined if all are.
 */
export function takeTurn(credits: number[], weights: readonly number[]): number | undefined {
  let total = 0;
  let best: number | undefined;
  let most = -Infinity;
  for (let index = 0; index < weights.length; index++) {
    const weight = weights[index] ?? 0;
    if (weight <= 0) continue;
    const credit = (credits[index] ?? 0) + weight;
    credits[index] = credit;
    total += weight;
    if (credit > most) {
      most = credit;
      best = index;
    }
  }
  if (best !== undefined) credits[best] = most - total;
  return best;
}
