import type { Description } from "../description.ts";

export const DESCRIPTION: Description = {
  title: "repmgr",
  category: "database",
  summary: "PostgreSQL whose standbys elect a new primary through repmgrd",
  names: /repmgr/i,
};
