/** The objects in a model keep their annotations and some commands, because a user's policy may read them. */

import { isMapping, valueAt } from "../../../base/units/plain-data.ts";
import { ANNOTATION_NAMED_SERVICES } from "../../api/well-known.ts";
import type { KnownProducts } from "../products.ts";
import { reducedManifest } from "./reduce.ts";

/** Returns data that contains a model without that text, so that it can be stored. Unchanged parts are shared. */
export function reducedModel(data: unknown, products: KnownProducts): unknown {
  if (Array.isArray(data)) {
    const items = data.map((item) => reducedModel(item, products));
    return items.every((item, index) => item === data[index]) ? data : items;
  }
  if (data instanceof Map)
    return new Map([...data].map(([key, value]) => [key, reducedModel(value, products)]));
  if (!isMapping(data) || Object.getPrototypeOf(data) !== Object.prototype) return data;
  const members = Object.entries(data).map(
    ([key, value]) => [key, reducedMember(key, value, products)] as const,
  );
  return members.every(([key, value]) => value === data[key]) ? data : Object.fromEntries(members);
}

function reducedMember(key: string, value: unknown, products: KnownProducts): unknown {
  if (key === "staticCommand") return [];
  if (!isMapping(value)) return reducedModel(value, products);
  if (key === "annotations") {
    // It stands for variables, of which a model has only what was derived.
    const { [ANNOTATION_NAMED_SERVICES]: _, ...annotations } = value;
    return reducedManifest({ annotations }, products).annotations ?? {};
  }
  if (key !== "preStop") return reducedModel(value, products);
  if (value.type === "httpGet") return { ...value, path: "/" };
  if (value.type !== "exec") return value;
  return {
    ...value,
    command: valueAt(reducedManifest({ preStop: { exec: value } }, products), ["preStop", "exec", "command"]),
  };
}
