/**
 * Reports the fields that an API type does not have. kubectl's strict validation rejects them, but Helm and most
 * deployment tools let the API server drop them, so deployed manifests have many. They are therefore warnings, and the
 * object is read as the API server would store it. A field that may have been meant to change the results counts as not
 * simulated. Only the misspelling of a field that the simulation needs is an error.
 */

import { closestOf, editDistance } from "../../../base/spelling.ts";
import { isMapping } from "../../../base/units/plain-data.ts";
import type { Field } from "../field.ts";
import { UNKNOWN_FIELD } from "../problems.ts";
import { isInert } from "./inert-fields.ts";
import { itemTypeOf, TYPES } from "./types.ts";

/** `parent` has the API type `type`, and is part of an object of the type `rootType`. */
export function reportUnknownField(parent: Field, key: string, type: string, rootType: string): void {
  const field = parent.at(key);
  // In flow style, the rest of a value after a comma becomes a key without a value. It may be part of a credential.
  if (field.value === null && TYPES.get(type)?.has("value") === true) {
    parent
      .tolerant()
      .problem(`an ${UNKNOWN_FIELD} without a value is ignored; quote a value that has a comma`, {
        hideValue: true,
        toleratedAs: "ignoredByCluster",
      });
    return;
  }
  const closest = closestOf(key, TYPES.get(type)?.keys() ?? []);
  const below = placeOf(key, type);
  // A field of this very name further down is the likelier intent, unless a single letter is wrong.
  const similar = below === undefined || editDistance(key, closest ?? "") === 1 ? closest : undefined;
  const meant =
    similar === undefined
      ? (below ?? placeOf(key, rootType))
      : { path: similar, isInert: isInert(type, [similar]) };
  const options = { suggestion: meant?.path, hideValue: true, toleratedAs: "ignoredByCluster" } as const;
  const isMisspelt = similar !== undefined && !parent.at(similar).present;
  // Without the labels that were written directly below it, a selector is empty and selects every pod.
  const isSelector = type === "LabelSelector";
  const isHarmless = isEmpty(field.value) || (meant?.isInert ?? type === "ObjectMeta");
  if (field.isTolerant || (isHarmless && !isSelector))
    field.tolerant().problem(`${UNKNOWN_FIELD}, which is ignored`, options);
  else if (isMisspelt || isSelector) field.problem(UNKNOWN_FIELD, options);
  else
    field.tolerant().problem(`the ${UNKNOWN_FIELD} ${key} is not simulated`, {
      ...options,
      toleratedAs: "unsimulatedField",
    });
}

/** A chart writes such a value for a setting that is not used. */
function isEmpty(value: unknown): boolean {
  if (Array.isArray(value)) return value.length === 0;
  return isMapping(value) ? Object.keys(value).length === 0 : value === null || value === "";
}

/**
 * How many levels to search for a misplaced field. Four levels reach from a Deployment's spec to its
 * containers.
 */
const DEPTH_MAX = 4;

interface FieldPlace {
  /** Such as `template.spec.nodeSelector`. */
  readonly path: string;
  readonly isInert: boolean;
}

/** Finds the nearest field with this name at or below a type. */
function placeOf(key: string, from: string): FieldPlace | undefined {
  let parents = [{ path: "", type: from, isInert: false }];
  for (let depth = 0; depth < DEPTH_MAX; depth++) {
    const found = parents.find(({ type }) => TYPES.get(type)?.has(key));
    if (found !== undefined)
      return { path: `${found.path}${key}`, isInert: found.isInert || isInert(found.type, [key]) };
    parents = parents.flatMap((parent) =>
      [...(TYPES.get(parent.type) ?? [])].flatMap(([name, inner]) => {
        const type = itemTypeOf(inner);
        const path = `${parent.path}${name}${type === inner ? "" : "[]"}.`;
        return TYPES.has(type)
          ? [{ path, type, isInert: parent.isInert || isInert(parent.type, [name]) }]
          : [];
      }),
    );
  }
  return undefined;
}
