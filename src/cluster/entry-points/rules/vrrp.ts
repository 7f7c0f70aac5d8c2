/**
 * Computes how long keepalived takes to move a virtual IP address with VRRP, and how long neighbours keep a
 * stale ARP entry for it. Measurements are in tools/recordings/front-doors. Times are in ms.
 */

export interface VrrpSettings {
  readonly advertMs: number;
  readonly version: 2 | 3;
}

/**
 * Returns VRRP's skew time, a priority-dependent delay that lets backups with a higher priority take over
 * first. If the master shuts down gracefully, the failover takes only the skew time.
 */
export function skewMs({ advertMs, version }: VrrpSettings, priority: number): number {
  return ((version === 2 ? 1000 : advertMs) * (256 - priority)) / 256;
}

/** Returns how long a backup waits after the last advertisement before it becomes master. */
export function masterDownMs(settings: VrrpSettings, priority: number): number {
  return 3 * settings.advertMs + skewMs(settings, priority);
}

/**
 * Returns the VRRP priority of a host. The first host gets 150, and the others get 100 (keepalived's
 * default), 99, 98 and so on.
 */
export function priorityOf(hostIndex: number): number {
  return hostIndex === 0 ? 150 : Math.max(1, 101 - hostIndex);
}

/** The maximum start-up time of keepalived. */
const START_MS = 1000;

/**
 * Returns the time from the master's failure until a backup holds the address. `age`, in [0, 1), is the age
 * of the last advertisement as a fraction of the interval.
 */
export function takeOverMs(settings: VrrpSettings, priority: number, age: number): number {
  return masterDownMs(settings, priority) - age * settings.advertMs;
}

/**
 * Returns the time from a host's start until it takes the virtual IP address from a master with a lower
 * priority. That master keeps serving until then. `start` is a random number in [0, 1).
 */
export function preemptMs(settings: VrrpSettings, priority: number, start: number): number {
  return START_MS * start + masterDownMs(settings, priority);
}

/**
 * Returns whether traffic to the virtual IP address is lost when the old master rejoins after a partition.
 * This happens if the backup, which took over meanwhile, receives the old master's advertisement before it
 * sends its own. The backup then steps down, but no gratuitous ARP is sent, so neighbours keep sending to it.
 * The backup's advertisements lag behind the master's by one skew time. `random` is in [0, 1).
 */
export function stepsDownSilently(backupPriority: number, random: number): boolean {
  return random < backupPriority / 256;
}

const REACHABLE_MS = [15_000, 45_000] as const;
const DELAY_MS = 5000;
const PROBES_MS = 3000;

/**
 * Returns the granularity of a Linux kernel timer of this length. Linux rounds a timer up to the next slot of
 * its timer wheel. Slots are 0.5 s wide up to 32.8 s ahead, and 4.1 s wide beyond that.
 */
function slotMs(timerMs: number): number {
  return timerMs < 32_768 ? 512 : 4096;
}

/**
 * Returns how long a Linux host keeps sending to a stale MAC address if it receives no gratuitous ARP. This
 * is the sum of the ARP entry's reachable time (15 to 45 s), a delay of 5 s and three unanswered probes. Both
 * arguments are random numbers in [0, 1).
 */
export function staleNeighbourMs(reachable: number, slot: number): number {
  const [low, high] = REACHABLE_MS;
  const timerMs = low + reachable * (high - low);
  return timerMs + slot * slotMs(timerMs) + DELAY_MS + PROBES_MS;
}
