/** A virtual address that keepalived moves by VRRP, and the neighbours that must hear of it. Figures: docs/validation/entry-points.md. Times in ms. */

export interface VrrpSettings {
  readonly advertMs: number;
  readonly version: 2 | 3;
}

/** By how much a backup of that priority lets better ones go first; also the whole take-over after an orderly stop. */
export function skewMs({ advertMs, version }: VrrpSettings, priority: number): number {
  return ((version === 2 ? 1000 : advertMs) * (256 - priority)) / 256;
}

/** How long a backup waits after the last advert it heard. */
export function masterDownMs(settings: VrrpSettings, priority: number): number {
  return 3 * settings.advertMs + skewMs(settings, priority);
}

/** Priorities of a door's hosts in order: keepalived's default for all but the first. */
export function priorityOf(place: number): number {
  return place === 0 ? 150 : Math.max(1, 101 - place);
}

/** keepalived itself is up so long after its start at the latest. */
const START_MS = 1000;

/** From the loss of the master until the next one has the address; `age` in [0, 1): of the last advert. */
export function takeOverMs(settings: VrrpSettings, priority: number, age: number): number {
  return masterDownMs(settings, priority) - age * settings.advertMs;
}

/** From the start of a host until it has taken the address back from one of lower priority, which serves until then. */
export function takeBackMs(settings: VrrpSettings, priority: number, start: number): number {
  return START_MS * start + masterDownMs(settings, priority);
}

/**
 * Whether a master that returns to the network black-holes the address: the backup hears it first and steps down in silence, so that nobody
 * announces the address again. Its adverts run one skew behind. `draw` in [0, 1).
 */
export function stepsDownUnheard(backupPriority: number, draw: number): boolean {
  return draw < backupPriority / 256;
}

const REACHABLE_MS = [15_000, 45_000] as const;
const DELAY_MS = 5000;
const PROBES_MS = 3000;

/** Linux rounds a timer up to the next slot of its wheel: 0.5 s wide up to 32.8 s ahead, 4.1 s wide beyond. */
function slotMs(timerMs: number): number {
  return timerMs < 32_768 ? 512 : 4096;
}

/**
 * How long a Linux neighbour goes on sending to a host that no longer answers, unless it hears an announcement: the reachable time, a delay and
 * three probes. Draws in [0, 1).
 */
export function staleNeighbourMs(reachable: number, slot: number): number {
  const [low, high] = REACHABLE_MS;
  const timerMs = low + reachable * (high - low);
  return timerMs + slot * slotMs(timerMs) + DELAY_MS + PROBES_MS;
}
