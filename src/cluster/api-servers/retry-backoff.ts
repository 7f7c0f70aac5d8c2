/** The back-off between failed attempts, as in the kubelet's lease client: 200 ms, doubling up to 7 s. */
import { MILLISECOND, type Micros, SECOND } from "../../base/units/time.ts";

const FIRST_US = 200 * MILLISECOND;
const MAX_US = 7 * SECOND;

/** Returns the wait after `failures` consecutive failures (at least 1). */
export function retryWaitUs(failures: number): Micros {
  return failures > 6 ? MAX_US : Math.min(MAX_US, FIRST_US * 2 ** (failures - 1));
}
