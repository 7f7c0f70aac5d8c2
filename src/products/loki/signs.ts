import type { Signs } from "../../scenario/applications/signs.ts";

export const SIGNS: Signs = {
  store: { kind: "other", images: ["loki"] },
  monitoring: { names: ["loki", "mimir"], charts: ["loki", "loki-stack"] },
};
