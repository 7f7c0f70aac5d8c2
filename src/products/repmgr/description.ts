import type { Description } from "../description.ts";

export const DESCRIPTION: Description = {
  title: "repmgr",
  category: "database",
  summary: "PostgreSQL whose standbys elect a new primary through repmgrd",
  names: /repmgr/i,
  details: [
    "A standby promotes itself after `reconnect_attempts` times `reconnect_interval`, if it reaches at least half of all nodes. The primary never steps down, so a partition can leave [two writers](../concepts/applications.md#two-writers).",
    "These [settings](../simplifications/store-setting.md) change the result or qualify it: those of [PostgreSQL](postgresql.md), `failover=manual`, and a whole repmgr.conf without `failover=automatic`.",
  ],
};
