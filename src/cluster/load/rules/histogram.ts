/** Response times as a histogram over logarithmic classes, filled by shares instead of single requests. */
import type { ResponseTime } from "./queue.js";
import { slowerThan, waitingShare } from "./waiting.js";

/** Upper ends of the classes: from 0.1 ms on, each a fifth longer. */
const FIRST_US = 100;
const GROWTH = 1.2;
const CLASSES = 100;

const ENDS_US = new Float64Array(CLASSES);
for (let i = 0, end = FIRST_US; i < CLASSES; i++, end *= GROWTH) ENDS_US[i] = end;

/** How the response times of one queue fall into the classes. */
export interface Spread {
  readonly meanUs: number;
  /** The shares of the classes from `first` on, and of all that takes longer than the last of them. */
  readonly first: number;
  readonly shares: readonly number[];
  readonly beyond: number;
}

/** Of requests that all wait for a while and are then served as in an M/M/c queue; `time` in µs. */
export function spreadOf(time: ResponseTime, servers: number, serviceUs: number): Spread {
  const { mean, waitForAll, utilisation } = time;
  const waiting = waitingShare(servers, utilisation);
  let first = 0;
  while (first < CLASSES && (ENDS_US[first] as number) <= waitForAll) first++;
  const shares: number[] = [];
  let slower = 1;
  for (let i = first; i < CLASSES && slower > 1e-6; i++) {
    const beyond = slowerThan(
      ((ENDS_US[i] as number) - waitForAll) / serviceUs,
      servers,
      utilisation,
      waiting,
    );
    shares.push(slower - beyond);
    slower = beyond;
  }
  return { meanUs: mean, first, shares, beyond: slower };
}

export class ResponseTimes {
  readonly #requests = new Float64Array(CLASSES + 1);
  #total = 0;
  #sumUs = 0;

  get meanUs(): number | undefined {
    return this.#total > 0 ? this.#sumUs / this.#total : undefined;
  }

  /** So many requests, whose times were spread like this. */
  add(requests: number, { meanUs, first, shares, beyond }: Spread): void {
    if (requests <= 0) return;
    this.#total += requests;
    this.#sumUs += requests * meanUs;
    const classes = this.#requests;
    for (let i = 0; i < shares.length; i++)
      classes[first + i] = (classes[first + i] as number) + requests * (shares[i] as number);
    classes[CLASSES] = (classes[CLASSES] as number) + requests * beyond;
  }

  /** µs that the share `q` of requests did not exceed, interpolated within its class. */
  quantileUs(q: number): number | undefined {
    if (this.#total <= 0) return undefined;
    let left = q * this.#total;
    for (let i = 0; i < CLASSES; i++) {
      const here = this.#requests[i] as number;
      const end = ENDS_US[i] as number;
      if (here >= left && here > 0) return end * (1 - (1 - 1 / GROWTH) * (1 - left / here));
      left -= here;
    }
    return ENDS_US[CLASSES - 1];
  }
}
