import type { Signs } from "../../scenario/applications/signs.ts";

export const SIGNS: Signs = {
  store: { kind: "other", images: ["consul"] },
  profiles: [{ name: "consul", role: "coordinator" }],
};
