/**
 * A datastore outside the cluster, such as the etcd of a managed control plane. It never fails, so Raft is not
 * simulated. The API servers see one member, which applies each write immediately.
 */
import type { Etcd } from "../core.ts";

const MEMBER = 0;
const VOTERS = [MEMBER];

export class ExternalEtcd implements Etcd {
  readonly #location: number;
  readonly #listeners: Parameters<Etcd["onApplied"]>[0][] = [];
  #lastIndex = 0;

  constructor(location: number) {
    this.#location = location;
  }

  readonly memberUp = (): boolean => true;
  readonly memberCentre = (): number => this.#location;
  readonly leader = (): number => MEMBER;
  readonly electedUs = -Infinity;
  readonly writableAt = (): boolean => true;
  readonly memberPaused = (): boolean => false;
  readonly isDefragmenting = (): boolean => false;
  readonly isFull = false;
  readonly hasNoLeader = (): boolean => false;
  readonly isLed = (): boolean => true;
  readonly isShutOut = (): boolean => false;
  readonly hasFormerQuorum = (): boolean => false;
  readonly voters = (): readonly number[] => VOTERS;

  propose(_: number, data: number): void {
    const index = ++this.#lastIndex;
    for (const listener of this.#listeners) listener(MEMBER, index, data);
  }

  onApplied(listener: (member: number, index: number, data: number) => void): void {
    this.#listeners.push(listener);
  }
}
