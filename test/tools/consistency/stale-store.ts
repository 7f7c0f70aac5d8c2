/**
 * Generates serializable reads and watch streams that lag behind an etcd store but are valid, as input for
 * the consistency checkers.
 */

import type { RandomStream } from "../../../src/engine/random.ts";
import {
  type RevisionChanges,
  replayChanges,
  type StoreHistory,
} from "../../../tools/consistency/changes.ts";
import { covers, type KeyRange, type Operation } from "../../../tools/consistency/history.ts";
import { checkLinearizability } from "../../../tools/consistency/linearizability.ts";
import type { SerializableRead } from "../../../tools/consistency/serializable.ts";
import type { WatchRecord, WatchRecordResponse } from "../../../tools/consistency/watches.ts";
import { randomHistory } from "./random-history.ts";

/**
 * Returns a random history in which every operation has a response, together with the changes that the
 * history made to the store at each revision.
 */
export function randomStore(seed: number, operations = 80): { history: Operation[]; store: StoreHistory } {
  const history = randomHistory({
    seed,
    clients: 4,
    operations,
    keys: 4,
    mix: { txn: 2, revoke: 1, range: 1 },
  });
  const result = checkLinearizability(history);
  if (result.verdict !== "linearizable") throw new Error(result.verdict);
  return { history, store: replayChanges(result.order) };
}

/** Returns sequential reads from a member that lags a few revisions behind. */
export function staleReads(store: StoreHistory, random: RandomStream, count: number): SerializableRead[] {
  const reads: SerializableRead[] = [];
  let revision = store.firstRevision;
  let atUs = 0;
  for (let number = 0; number < count; number += 1) {
    revision = Math.min(store.lastRevision, revision + random.below(4));
    atUs = Math.max(atUs + 10, store.notBeforeUs(revision));
    const range = randomRange(random);
    const kvs = store.at(range, revision);
    reads.push({
      client: "r",
      number,
      callUs: atUs,
      returnUs: atUs + 5,
      process: "m2/1",
      request: { type: "range", serializable: true, ...range },
      answer: { header: { revision }, outcome: { type: "range", kvs, count: kvs.length } },
    });
  }
  return reads;
}

/**
 * Returns a watch that receives its events in batches of random size, with progress notifications in between.
 */
export function randomWatch(store: StoreHistory, random: RandomStream, number: number): WatchRecord {
  const range = randomRange(random);
  const createdRevision = store.firstRevision + random.below(store.lastRevision);
  const isFromCreation = random.below(3) === 0;
  const startRevision = isFromCreation ? 0 : 1 + random.below(store.lastRevision);
  const responses: WatchRecordResponse[] = [];
  let batch: RevisionChanges[] = [];
  let atUs = 0;
  for (const change of store.changes) {
    if (change.revision < (isFromCreation ? createdRevision + 1 : startRevision)) continue;
    atUs = Math.max(atUs, change.calledUs ?? 0) + 1;
    batch.push(change);
    if (random.below(3) === 0) continue;
    const events = batch.flatMap((one) => one.events.filter((event) => covers(range, event.kv.key)));
    if (events.length > 0) responses.push({ atUs, header: { revision: change.revision }, events });
    if (random.below(4) === 0) responses.push({ atUs, header: { revision: change.revision }, events: [] });
    batch = [];
  }
  const created = isFromCreation && random.below(2) === 0 ? { createdRevision } : {};
  return { client: "w", number, request: { ...range, startRevision }, ...created, responses };
}

function randomRange(random: RandomStream): KeyRange {
  const key = `k${random.below(4)}`;
  const kind = random.below(3);
  return kind === 0 ? { key } : { key, rangeEnd: kind === 1 ? "\0" : `k${random.below(5)}` };
}
