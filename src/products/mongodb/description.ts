import type { Description } from "../description.ts";

export const DESCRIPTION: Description = {
  title: "MongoDB",
  category: "database",
  summary: "A replica set with its write concern, also under the community and Percona operators",
  names: /mongo/i,
};
