/** What the front doors of a scenario have in common, and what they are told by the chain in which they stand. */
import type { ClusterCore } from "../core.js";
import type { Beliefs } from "../traffic/beliefs.js";
import type { EntryWay } from "./entry-way.js";
import type { Absence, Draw } from "./rules/absence.js";
import type { DoorHost } from "./rules/model.js";

/** A part of the requests, and the centre to which it goes on. */
export interface EntryShare {
  readonly centre: number;
  readonly share: number;
}

/** What proxies before the pods do with a request that fails. */
export interface AsksNext {
  /** They ask another pod where one refuses, and where one is silent. */
  readonly refused: boolean;
  readonly silent: boolean;
  /** Pods that one request may be sent to. */
  readonly tries: number;
  /** Those of the pods that are still asked; undefined: all. */
  readonly asked?: (service: number, entry: number, pods: readonly number[]) => readonly number[];
}

export interface Door {
  /** Whether requests that come to this centre go through it, where another door stands before it. */
  takes(centre: number): boolean;
  /** Where requests that come to a centre go on; what is missing to 1 fails. */
  from(centre: number): readonly EntryShare[];
  /** The network, a host, or a door behind it is another than before. */
  look(): void;
  /** What it believes, in words, for the list of events. */
  readonly words: string;
}

export interface DoorContext {
  readonly core: ClusterCore;
  readonly beliefs: Beliefs;
  /** Whether the host's process runs on a machine that is on the network. */
  isUp(host: DoorHost): boolean;
  /** Whether the node is on the network, and up again where it had lost its power. */
  nodeRuns(node: number): boolean;
  /** No other door stands before it. */
  readonly isOutermost: boolean;
  /** How the host went, as seen by somebody who does not reach it. */
  absenceOf(host: DoorHost): Absence;
  /** Whether anything comes through the doors behind this one from that centre. */
  answersFrom(centre: number): boolean;
  /** Draws for what happens to something now; the same for all who look at it. */
  drawsFor(thing: string): Draw;
  /** Requests go other ways from now on. */
  changed(way: EntryWay): void;
}

/** Whether somebody in `centre`, or outside if that is dark, reaches what stands in another. */
export function reaches({ network }: ClusterCore, centre: number, other: number): boolean {
  return network.isCentrePowered(centre) ? network.connected(centre, other) : network.isCentrePowered(other);
}

/** Shares of those hosts that really answer, of all that are believed in. */
export function sharesOf(centres: readonly number[], believed: number): readonly EntryShare[] {
  const counts = new Map<number, number>();
  for (const centre of centres) counts.set(centre, (counts.get(centre) ?? 0) + 1);
  return [...counts]
    .sort(([a], [b]) => a - b)
    .map(([centre, count]) => ({ centre, share: count / believed }));
}
