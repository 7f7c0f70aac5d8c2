/** Finds out what was random in a run, from the random streams that it read. */
import type { Randomness } from "../../base/metrics/replication.ts";
import type { Model } from "../model/model.ts";

/**
 * The phases of the nodes' heartbeats and retries, which change nothing while nothing fails. Any other stream counts
 * as random, so a new one can only keep a result from being called exact.
 */
const HEARTBEAT_STREAMS = /^(?:lease\/|node-status\/|node-lifecycle\/order$|kubelet\/status-)/;

export function randomnessOf({ failures, actors }: Model, usedStreams: readonly string[]): Randomness {
  if (usedStreams.some((address) => address.startsWith("arrival-"))) return "arrivals";
  const isUndisturbed = failures.length === 0 && actors.length === 0;
  return isUndisturbed && usedStreams.every((address) => HEARTBEAT_STREAMS.test(address))
    ? "none"
    : "cluster";
}
