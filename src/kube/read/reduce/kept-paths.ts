/**
 * Keeps the settings of a custom resource that its product lists by their whole paths, such as those of a store's backups.
 *
 * They stand beside the addresses and credentials of object stores, and have common names such as `host` and `parameters`, so a
 * list of names would keep too much. A path passes through lists. Of a mapping at its end, only the presence is kept.
 */

import { isMapping } from "../../../base/units/plain-data.ts";
import { groupOf } from "../api-groups.ts";
import type { Mapping } from "../operators/manifest.ts";
import type { KnownProducts } from "../products.ts";

/** A name, a duration or a schedule. A URL or a connection string has other characters. */
const PLAIN_TEXT = /^@?[\w .*?,/-]*$/;

/** Returns the part of the `spec` to keep, or undefined if the manifest has no such settings. */
export function keptSettings(
  { apiVersion, kind, spec }: Mapping,
  products: KnownProducts,
): Mapping | undefined {
  const paths = products
    .customKind(groupOf(apiVersion), String(kind))
    ?.keptPaths?.map((path) => path.split("."));
  const kept = paths && keptPart(spec, paths);
  return isMapping(kept) ? kept : undefined;
}

function keptPart(value: unknown, paths: readonly (readonly string[])[]): unknown {
  if (Array.isArray(value)) return value.flatMap((item) => keptPart(item, paths) ?? []);
  const endsHere = paths.some((path) => path.length === 0);
  if (!isMapping(value))
    return endsHere && (typeof value !== "string" || PLAIN_TEXT.test(value)) ? value : undefined;
  if (endsHere) return {};
  const members = [...Map.groupBy(paths, ([key = ""]) => key)].flatMap(([key, ofKey]) => {
    const rests = ofKey.map((path) => path.slice(1));
    const kept = keptPart(value[key], rests);
    return kept === undefined ? [] : [[key, kept]];
  });
  return members.length === 0 ? undefined : Object.fromEntries(members);
}
