/** Finds what the products say about editing a store. A product's edits.ts must not import this file, which loads it. */
import { EDITS_BY_PRODUCT } from "../../products/lists/edits.ts";
import type { Edit } from "../manifests/edits.ts";
import type { Correction, ProductEdits, ReplicatedForm, ResourceEdits, StoreEdits } from "./product-edits.ts";
import type { Store } from "./store.ts";

const PRODUCTS: readonly ProductEdits[] = Object.values(EDITS_BY_PRODUCT);
const BY_RESOURCE = new Map(PRODUCTS.flatMap(({ resources = {} }) => Object.entries(resources)));
const BY_PROFILE = new Map(PRODUCTS.flatMap(({ profiles = {} }) => Object.entries(profiles)));
const FOR_OTHER_STORES = PRODUCTS.flatMap(({ otherStores }) => otherStores ?? []);

export const CORRECTIONS: readonly Correction[] = PRODUCTS.flatMap(({ corrections = [] }) => corrections);

export const REPLICATED_FORMS: readonly ReplicatedForm[] = PRODUCTS.flatMap(
  ({ replicatedForm }) => replicatedForm ?? [],
).sort((a, b) => a.precedence - b.precedence);

export const TRAFFIC_EDITS = PRODUCTS.flatMap(({ traffic }) => traffic ?? []);

/** For each setting, the store's custom resource overrides its profile. */
export function editsOf({ application, targets }: Store): StoreEdits {
  return Object.assign(
    {},
    ...FOR_OTHER_STORES,
    editsOfProfile(application.profile),
    ...targets.map(({ source }) => editsOfResource(source?.key)),
  );
}

export function editsOfProfile(profile = ""): StoreEdits {
  return BY_PROFILE.get(profile) ?? {};
}

/** `key` is that of a written object, which begins with its `Kind.group`. */
export function editsOfResource(key = ""): ResourceEdits {
  const [type = ""] = key.split("/");
  return BY_RESOURCE.get(type) ?? {};
}

export function isIgnoredOnRestart(edit: Edit): boolean {
  return PRODUCTS.some((product) => product.ignoresOnRestart?.(edit));
}
