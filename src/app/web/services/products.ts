/** The products that a row can be, under the names by which people look for them. */

import { BUILT_IN_PROFILES } from "../../../scenario/applications/registry.ts";
import { PROFILE_SIGNS } from "../../../scenario/applications/signs.ts";
import type { Product } from "./messages.ts";

export const STATELESS = "stateless";

/** These profiles are titled after what replicates a database, or in words that only fit a sentence. */
const LABELS: Readonly<Record<string, string | undefined>> = {
  ...Object.fromEntries(PROFILE_SIGNS.map(({ name, label }) => [name, label])),
  "listed-members": "Other store with a quorum",
};

export function products(): Product[] {
  const stores = BUILT_IN_PROFILES.map(({ name, title }) => ({
    profile: name,
    label: LABELS[name] ?? title,
  }));
  return [
    { profile: STATELESS, label: "Stateless" },
    ...stores.sort((a, b) => (a.label.toLowerCase() < b.label.toLowerCase() ? -1 : 1)),
  ];
}
