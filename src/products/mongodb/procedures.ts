/** The procedures of a MongoDB replica set, which has no standby cluster of its own. */
import type { ProcedureRow } from "../../scenario/schema/procedures.ts";

const DOCS = "https://www.mongodb.com/docs/manual";

export const MONGODB_PROCEDURES: ProcedureRow[] = [
  // The winner of the election catches up with the members that it reaches before it accepts writes.
  {
    step: "promoteReplica",
    command: "`replSetStepUp`, an internal command",
    requires: ["quorum"],
    reachedPrimary: "handsOver",
    leftOut: "rejoin",
    source: "https://github.com/mongodb/mongo: src/mongo/db/repl/README.md",
  },
  {
    step: "switchover",
    command: "`rs.freeze(120)` on the other secondaries, then `rs.stepDown()`",
    requires: ["quorum"],
    source: `${DOCS}/tutorial/force-member-to-be-primary/`,
  },
  {
    step: "forceQuorum",
    command: "`rs.reconfig(cfg, { force: true })` with only the survivors in `cfg.members`",
    leftOut: "stop",
    source: `${DOCS}/tutorial/reconfigure-replica-set-with-unavailable-members/`,
  },
  {
    step: "relaxReplication",
    command: "`setDefaultRWConcern` with `w: 1`; clients that set their own write concern must change it too",
    requires: ["quorum"],
    source: `${DOCS}/reference/command/setDefaultRWConcern/`,
  },
  {
    step: "restoreReplication",
    command: '`setDefaultRWConcern` with `w: "majority"`',
    requires: ["quorum"],
    source: `${DOCS}/reference/command/setDefaultRWConcern/`,
  },
  // The result is a new replica set, which the old members do not know.
  {
    step: "restoreData",
    command: "Start one member from the backup without its `local` database, then `rs.initiate()`",
    pointInTime: true,
    membership: "reset",
    leftOut: "continue",
    source: `${DOCS}/tutorial/restore-replica-set-from-backup/`,
  },
  {
    step: "rebuildReplica",
    command: "Empty a member that has diverged, then `rs.add('HOST:PORT')`",
    data: "keptUnlessDiverged",
    source: `${DOCS}/tutorial/expand-replica-set/`,
  },
];
