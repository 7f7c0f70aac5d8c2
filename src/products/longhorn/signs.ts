import type { Signs } from "../../scenario/applications/signs.ts";

export const SIGNS: Signs = {
  dashboards: ["longhorn-ui"],
};
