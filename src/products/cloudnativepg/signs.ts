import type { Signs } from "../../scenario/applications/signs.ts";

export const SIGNS: Signs = {
  profiles: [{ name: "cloudnativepg", role: "replicator", label: "PostgreSQL with CloudNativePG" }],
};
