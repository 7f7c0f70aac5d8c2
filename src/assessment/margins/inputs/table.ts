/**
 * The table of the inputs that can have a margin.
 *
 * A scenario has hundreds of settings, and each margin costs several simulations. An input therefore gets one only if it *took
 * part* in an outage that the objective covers: the recovery waited for it, or it decided how much data was lost. Each row
 * (row.ts) says how to recognise that, and how to make its input worse.
 *
 * For example, a pod's node loses its power. The recovery has the stages `noticed` and `podsReady`, so the node's grace period
 * and the start of pods took part. No runbook ran, so the times of people did not.
 *
 * To add an input, add its kind to ../types.ts, a row to a file of this folder, and its words to report/margin-text.ts.
 */

import { placeholderPath } from "../../../scenario/assumptions.ts";
import type { ScenarioSpec } from "../../../scenario/schema/scenario.ts";
import { backups, delayedReplicas, notice } from "./copies.ts";
import { load } from "./load.ts";
import { entryPointTimers, rerouting } from "./network.ts";
import { people } from "./people.ts";
import { nodeDetection, nodeStart, podStart } from "./pods-and-nodes.ts";
import type { MarginInputRow, MarginSources } from "./row.ts";
import { replicationLag, storeDetection, storeFailover } from "./stores.ts";

/** Margins that are equally tight are shown in this order. */
const TABLE: readonly ((sources: MarginSources) => MarginInputRow[])[] = [
  notice,
  people,
  podStart,
  nodeStart,
  nodeDetection,
  storeDetection,
  storeFailover,
  entryPointTimers,
  rerouting,
  replicationLag,
  backups,
  delayedReplicas,
  load,
];

/** Returns the inputs that took part in any of the outages. */
export function inputsOf(sources: MarginSources): MarginInputRow[] {
  const guessedFields = guessedFieldsOf(sources.spec);
  const isGuessed = ({ field, of }: MarginInputRow): boolean => {
    const ofStore = field.replace(/^data\[\]/, `data[${of}]`);
    return guessedFields.some(
      (guessed) => [field, ofStore].includes(guessed) || field.startsWith(`${guessed}[]`),
    );
  };
  return TABLE.flatMap((rowsOf) => rowsOf(sources))
    .filter((input) => sources.outages.some(input.tookPart))
    .map((input) => (isGuessed(input) ? { ...input, isAssumed: true } : input));
}

/** Returns the fields that `spec.assumptions` declares to be guesses. A placeholder that the user has replaced is none. */
function guessedFieldsOf(spec: ScenarioSpec): string[] {
  return (spec.assumptions ?? []).flatMap(({ field, placeholder }) => {
    if (field === undefined) return [];
    // What `init` assumes about the whole list is the rate of writes, and not the times of a backup.
    if (placeholder === undefined) return field === "data" ? [] : field;
    return placeholderPath(spec, field, placeholder) ? fieldOfInput(field) : [];
  });
}

/** One input can stand for several fields, such as the times of all actors, or the parts of a DNS name's health check. */
function fieldOfInput(field: string): string {
  return field
    .replace(/^(actors|workload\.load|topology\.routing)[.[].*/, "$1")
    .replace(/\[ttl\]\.check\..*/, "[].check");
}
