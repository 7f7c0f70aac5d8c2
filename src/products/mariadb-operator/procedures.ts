/** The steps that go through the operator. The others are those of the database itself. */
import type { ProcedureRow } from "../../scenario/schema/procedures.ts";
import { GALERA_PROCEDURES } from "../galera/procedures.ts";
import { MYSQL_REPLICATION_PROCEDURES } from "../mysql/procedures.ts";
import { REPOSITORY } from "./names.ts";

export const REPLICATION_PROCEDURES: ProcedureRow[] = [
  { step: "promoteReplica", ...primaryChange("replication"), reachedPrimary: "handsOver", leftOut: "rejoin" },
  { step: "switchover", ...primaryChange("replication") },
  ...MYSQL_REPLICATION_PROCEDURES.filter(({ step }) => step !== "promoteReplica" && step !== "switchover"),
];

/**
 * The simulator can force a quorum only where the members elect their leader, and a promotion does not restore a majority.
 * Without either row, `init` warns that the store can stay down.
 */
export const GALERA_CLUSTER_PROCEDURES: ProcedureRow[] = [
  { step: "switchover", ...primaryChange("galera") },
  ...GALERA_PROCEDURES.filter(({ step }) => step !== "forceQuorum"),
];

function primaryChange(section: string): Omit<ProcedureRow, "step"> {
  return {
    command: `Set \`spec.${section}.primary.podIndex\``,
    requires: ["lock"],
    source: `${REPOSITORY}: docs/high_availability.md`,
  };
}
