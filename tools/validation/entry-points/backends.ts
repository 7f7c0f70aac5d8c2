/** What the recordings' events do to the servers b1, b2, … behind a door. */
import type { Condition, Spell } from "../../../src/cluster/entry-points/rules/backend.js";
import type { Chance } from "./client.js";
import { NotModelled } from "./play.js";
import type { DoorCase } from "./recording.js";

const CONDITION_OF: Readonly<Record<string, Condition>> = {
  kill: "killed",
  cut: "silent",
  stop: "stopped",
  hang: "hanging",
  "500": "erring",
};

/** Long before the clients start. */
const LONG_AGO_MS = -1_000_000;

const LATE_SHARE = 1 / 6;
const LATE_MS = 800;

/** On the recordings' busy machine killed processes now and then took a while to close their sockets. */
export function lateDeathMs(chance: Chance): number {
  return chance() < LATE_SHARE ? LATE_MS * chance() : 0;
}

/** Lives of so many servers in one trial; b1 is always among those that change. */
export function livesOf(
  { event, graceMs, downForMs }: DoorCase,
  count: number,
  chance: Chance,
): readonly (readonly Spell[])[] {
  const lives = (first: () => readonly Spell[], others: () => readonly Spell[] = () => []) =>
    Array.from({ length: count }, (_, index) => (index === 0 ? first() : others()));
  const [what = "", back] = event.split(", ");
  if (event === "return") {
    return lives(() => [
      { fromMs: LONG_AGO_MS, condition: "killed" },
      { fromMs: 0, condition: "well" },
    ]);
  }
  if (event.endsWith("then stop")) return lives(() => [{ fromMs: graceMs, condition: "stopped" }]);
  const all = what === "kill all" || what === "all killed";
  const condition = all ? "killed" : CONDITION_OF[what];
  if (condition === undefined || (back !== undefined && back !== "back")) {
    throw new NotModelled(`event "${event}"`);
  }
  const lateMs = lateDeathMs(chance);
  const life = (): Spell[] => {
    const spells: Spell[] = [{ fromMs: 0, condition }];
    if (condition === "killed" && lateMs > 0) {
      spells.splice(0, 1, { fromMs: 0, condition: "hanging" }, { fromMs: lateMs, condition });
    }
    if (back !== undefined) spells.push({ fromMs: downForMs, condition: "well" });
    return spells;
  };
  return lives(life, all ? life : undefined);
}
