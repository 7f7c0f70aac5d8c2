/** Helpers that the readers of devices and of device claims share. */

import { closestOf } from "../../../base/spelling.ts";
import type { NodeSelection } from "../../api/devices.ts";
import type { Field } from "../field.ts";
import { readNodeSelectorTerms } from "./affinity.ts";

/**
 * Warns about members that are not among the space-separated `keys`. They are not errors, because these APIs
 * gain fields with each release.
 */
export function expectKeys(field: Field, keys: string): void {
  const known = keys.split(" ");
  for (const [key, member] of field.entries()) {
    if (known.includes(key)) continue;
    const options = {
      warning: "unsimulatedField",
      hideValue: true,
      suggestion: closestOf(key, known),
    } as const;
    member.problem("this field is unknown or not simulated, so it has no effect", options);
  }
}

/** Reports a problem unless exactly one of the members is set. */
export function expectOneOf(field: Field, keys: readonly string[]): void {
  const set = keys.filter((key) => field.at(key).present && field.at(key).value !== "");
  if (set.length !== 1) field.problem(`expected exactly one of ${keys.join(", ")}`, { hideValue: true });
}

export function readNodeSelection(field: Field): NodeSelection {
  const nodeName = field.at("nodeName").stringOr("");
  const selector = field.at("nodeSelector");
  if (nodeName !== "") return { nodeName };
  return selector.checkMapping() ? { nodeSelector: readNodeSelectorTerms(selector) } : {};
}
