/**
 * Lets a reduced copy have the gaps of its original, and with them its label.
 *
 * A copy lacks the fields that no reader knows, the commands of probes, the content of unknown objects and the missing parts of a
 * chart. Its audit would therefore find other gaps than that of the original. The command that writes a copy audits both, and adds the
 * difference to the copy as one object of the kind `CopiedGaps`. It has keys, places and the names of subjects, but no value. The
 * audit of the copy still runs, so it also finds what the user adds later, and the objectives and `ignores` still decide.
 *
 * For example, the copy of `db` lacks the annotation `example.com/fenced`. The object then has this entry in `gaps`:
 * `{subject: statefulset/shop/db, key: example.com/fenced, reaches: [statefulset/shop/db], file: db.yaml, line: 7, …}`.
 */

import { GAP_CATEGORIES } from "../../base/inventory.ts";
import { newOmission, type Omission } from "../../base/problem.ts";
import { isDeepEqual, mappingAt } from "../../base/units/plain-data.ts";
import type { Field } from "../../kube/read/field.ts";
import type { Mapping } from "../../kube/read/operators/manifest.ts";
import { reducedManifest } from "../../kube/read/reduce/reduce.ts";
import { KNOWN_PRODUCTS } from "../../products/known-products.ts";
import { SCENARIO_API_VERSION } from "../api-version.ts";
import { CLUSTER } from "./unread-part.ts";

const KIND = "CopiedGaps";

/** A gap before the objectives decide it. Without `reaches`, the audit takes that from the subject. */
export type Gap = Omission & { readonly reaches?: readonly string[] };

/** Says which gap is meant. */
export type GapIdentity = Pick<Omission, "subject" | "key" | "message">;

/** The pods that an object asks for (kube/read/unsimulated-pods.ts). */
export interface CopiedStandIn {
  readonly subject: string;
  readonly kind: string;
  /** The index of its cluster. The default is every cluster. */
  readonly cluster?: number;
  readonly manifests: readonly Mapping[];
}

/** What an audit has found. */
export interface FoundGaps {
  readonly gaps: readonly Gap[];
  readonly standIns: readonly CopiedStandIn[];
}

export interface CopiedGaps extends FoundGaps {
  /** The gaps that only the copy has, as when a harmless object has become a stub. */
  readonly notInOriginal: readonly GapIdentity[];
}

export function isCopiedGaps(manifest: unknown): boolean {
  const { apiVersion, kind } = mappingAt(manifest);
  return apiVersion === SCENARIO_API_VERSION && kind === KIND;
}

export function gapId({ subject, key, message }: GapIdentity): string {
  return JSON.stringify([subject, key, message]);
}

const NOTHING: FoundGaps = { gaps: [], standIns: [] };

const UNKNOWN_GAPS = newOmission({
  type: "source",
  subject: CLUSTER,
  message: "the gaps of the original of this copy are unknown",
  remedy: "run a scenario with the original manifests",
  affectsVerdict: true,
});

/**
 * Returns the object to add to a copy, or none if it has the same gaps anyway. An audit is undefined if its input did not compile.
 * With `keepsPlaces`, a gap that the copy shows too is listed for its original file and line.
 */
export function copiedGapsManifests(
  original: FoundGaps = { gaps: [UNKNOWN_GAPS], standIns: [] },
  copy: FoundGaps = NOTHING,
  { keepsPlaces = true } = {},
): Mapping[] {
  const comparable = (gap: Gap): string => {
    const { file, line, ...entry } = entryOf(gap);
    return JSON.stringify(keepsPlaces ? [entry, file, line] : entry);
  };
  const [shown, originalIds] = [new Set(copy.gaps.map(comparable)), new Set(original.gaps.map(gapId))];
  const lists = {
    gaps: distinct(original.gaps.filter((gap) => !shown.has(comparable(gap))).map(entryOf)),
    notInOriginal: distinct(
      copy.gaps
        .filter((gap) => !originalIds.has(gapId(gap)))
        .map(({ subject, key, message }) => ({
          subject,
          ...(key !== undefined && { key }),
          reason: message,
        })),
    ),
    standIns: original.standIns.filter(
      (standIn) => !copy.standIns.some((other) => isDeepEqual(other, standIn)),
    ),
  };
  const filled = Object.entries(lists).filter(([, list]) => list.length > 0);
  const head = { apiVersion: SCENARIO_API_VERSION, kind: KIND, metadata: { name: "original" } };
  return filled.length === 0 ? [] : [{ ...head, ...Object.fromEntries(filled) }];
}

/** A copy is shared, so it names no folder. Standard input has no place that a user could look up. */
function entryOf(gap: Gap): Mapping {
  const { subject, kind, type, key, message, remedy, standing, holdsData, topic, reaches, file, line } = gap;
  const place = file === "" || file === "-" ? {} : { file: file.replace(/^.*[/\\]/, ""), line };
  const facts = { subject, kind, type, key, reason: message, remedy, standing, holdsData, topic };
  const { category, product, candidate } = gap;
  const members = Object.entries({
    ...facts,
    category,
    product,
    candidate,
    reaches: reaches?.toSorted(),
    ...place,
  });
  return Object.fromEntries(members.filter(([, value]) => value !== undefined));
}

function distinct(entries: readonly Mapping[]): Mapping[] {
  return [...new Map(entries.map((entry) => [JSON.stringify(entry), entry])).values()];
}

/** It reports what is invalid, because the user may have edited the object. */
export function readCopiedGaps(object: Field): CopiedGaps {
  return {
    gaps: object.at("gaps").list().map(readGap),
    notInOriginal: object.at("notInOriginal").list().map(readIdentity),
    standIns: object.at("standIns").list().map(readStandIn),
  };
}

function readIdentity(entry: Field): GapIdentity {
  const key = entry.at("key").optionalString();
  return {
    subject: entry.at("subject").string(),
    ...(key !== undefined && { key }),
    message: entry.at("reason").string(),
  };
}

function readGap(entry: Field): Gap {
  const keys = ["kind", "remedy", "topic", "product", "candidate", "file"];
  const [kind, remedy, topic, product, candidate, file] = keys.map((key) => entry.at(key).optionalString());
  const [standing, category, reaches] = [entry.at("standing"), entry.at("category"), entry.at("reaches")];
  const line = file === undefined ? entry.line() : entry.at("line").optionalInteger({ min: 0 });
  const omission = newOmission({
    ...readIdentity(entry),
    type: entry.at("type").oneOf(["feature", "workload", "service", "source"], "feature"),
    ...(kind !== undefined && { kind }),
    ...(remedy !== undefined && { remedy }),
    ...(topic !== undefined && { topic }),
    ...(entry.at("holdsData").booleanOr(false) && { holdsData: true }),
    ...(category.present && { category: category.oneOf(GAP_CATEGORIES) }),
    ...(product !== undefined && { product }),
    ...(candidate !== undefined && { candidate }),
    affectsVerdict: !standing.present,
    ...(standing.present && { standing: standing.oneOf(["assumed", "accepted", "tried", "offPath"]) }),
    file: file ?? entry.file,
    ...(line !== undefined && { line }),
  });
  return reaches.present ? { ...omission, reaches: reaches.strings() } : omission;
}

function readStandIn(entry: Field): CopiedStandIn {
  const cluster = entry.at("cluster").optionalInteger({ min: 0 });
  return {
    subject: entry.at("subject").string(),
    kind: entry.at("kind").string(),
    ...(cluster !== undefined && { cluster }),
    manifests: entry
      .at("manifests")
      .list()
      .map(({ value }) => reducedManifest(mappingAt(value), KNOWN_PRODUCTS)),
  };
}
