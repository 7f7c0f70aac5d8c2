/**
 * MariaDB Galera and Percona XtraDB Cluster. Every member accepts writes while it is in the majority, and every write
 * goes to all members. The loss of any member therefore stops all writes until the others have dropped it, which they do
 * after `evs.suspect_timeout`, or at the latest after `evs.inactive_timeout`. Galera has no leader, so the simulated one
 * costs the same time as any other member. The time to install the new view is an estimate.
 */

import type { BuiltInProfile } from "../../scenario/applications/built-in-profile.ts";
import { exactly, mechanism } from "../../scenario/applications/mechanism.ts";
import { starts } from "../../scenario/applications/patterns.ts";
import { GALERA_PROCEDURES } from "./procedures.ts";
import { GALERA_ROWS } from "./settings.ts";

const SIGNS = [starts("mysqld|mariadbd"), "^port 4567$", "gcomm://"];

export const GALERA: BuiltInProfile = {
  name: "galera",
  title: "Galera",
  rank: 50,
  sources: [
    "https://mariadb.com/docs/galera-cluster/reference/wsrep-variable-details/wsrep_provider_options",
  ],
  assumes: "it restarts by itself after it has lost its majority",
  procedures: GALERA_PROCEDURES,
  settingRows: GALERA_ROWS,
  workloads: [
    { image: "galera$|(^|/)percona-xtradb-cluster$" },
    { image: "(^|/)(mariadb|mysql)$", signs: SIGNS, when: ["gcomm://|wsrep_on\\W+(on|1)|^port 4567$"] },
  ],
  // EVS delivers a message when all members have it and every earlier one.
  commit: { awaits: "totalOrder", transport: "serialStream" },
  rule: { serves: "majority", promotion: { uniform: { min: "500ms", max: "2s" } } },
  mechanism: mechanism(
    {
      suspectTimeout: { pattern: "evs\\.suspect_timeout", default: "5s", unit: "s" },
      inactiveTimeout: { pattern: "evs\\.inactive_timeout", default: "15s", unit: "s" },
    },
    ({ suspectTimeout, inactiveTimeout }) => ({
      detectionUs: exactly(Math.min(suspectTimeout, inactiveTimeout)),
      // A connection is replaced after gmcast.peer_timeout, so a lossy member keeps coming back.
      heartbeat: { reconnects: true },
      removal: {},
    }),
  ),
};

export const PROFILES = [GALERA];
