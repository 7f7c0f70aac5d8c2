/**
 * Slows down the replacement of a DaemonSet's failed pods on one node, so that the controller and a kubelet that
 * rejects them do not loop (failedPodsBackoff in pkg/controller/daemon, and client-go's util/flowcontrol/backoff.go).
 *
 * A DaemonSet backs off from replacing failed pods only in a scenario with `topology.disks` or `workload.diskWrites`.
 */
import { MINUTE, type Micros, SECOND } from "../../base/units/time.ts";

const FIRST_US = SECOND;
const MAX_US = 15 * MINUTE;

export class FailedPodsBackoff {
  readonly #last = new Map<string, { readonly atUs: Micros; readonly delayUs: Micros }>();

  /** Returns the delay after which to ask again. If it is 0, the failed pod may be deleted, and the back-off doubles. */
  next(daemonSet: number, node: number, nowUs: Micros): Micros {
    const key = `${daemonSet}/${node}`;
    const { atUs = Number.NEGATIVE_INFINITY, delayUs = 0 } = this.#last.get(key) ?? {};
    if (nowUs - atUs < delayUs) return delayUs;
    const isExpired = nowUs - atUs > 2 * MAX_US;
    this.#last.set(key, { atUs: nowUs, delayUs: isExpired ? FIRST_US : Math.min(MAX_US, 2 * delayUs) });
    return 0;
  }
}
