/** What the steps of runbooks require of a product, and what they do to its members. */
import type { Micros } from "../../../base/units/time.ts";
import { type ApplicationModel, neverStepsDown, quorumOf } from "./model.ts";

export const REQUIREMENTS = ["quorum", "lock", "synchronousStandby", "provider"] as const;
export const REACHED_PRIMARY = ["handsOver", "isDemoted", "continues", "blocksStep"] as const;
export const LEFT_OUT = ["rejoin", "rejoinAfterRestart", "stop", "stopWhileReached", "continue"] as const;
export const MEMBERSHIPS = ["kept", "reset"] as const;
export const RETURNING_DATA = ["rewound", "keptUnlessDiverged", "copied"] as const;

/** The steps on data except `fence`, which needs nothing of the product, and their forms for a standby cluster. */
export const PROCEDURE_NAMES = [
  "promoteReplica",
  "switchover",
  "forceQuorum",
  "relaxReplication",
  "restoreReplication",
  "restoreData",
  "rebuildReplica",
  "promoteCluster",
  "switchoverCluster",
] as const;

export type ProcedureName = (typeof PROCEDURE_NAMES)[number];

/** The schema of a profile explains the values (scenario/schema/procedures.ts). */
export interface Procedure {
  /** Why the product cannot do it, and what to do instead. */
  readonly refusal?: string;
  readonly risk?: string;
  readonly requires: readonly (typeof REQUIREMENTS)[number][];
  readonly reachedPrimary: (typeof REACHED_PRIMARY)[number];
  readonly leftOut: (typeof LEFT_OUT)[number];
  readonly durationUs?: Micros;
  readonly membership: (typeof MEMBERSHIPS)[number];
  readonly data: (typeof RETURNING_DATA)[number];
}

export type Procedures = { readonly [Name in ProcedureName]?: Partial<Procedure> };

/** What the table leaves out follows from the serving rule. */
export function procedureOf(model: ApplicationModel, name: ProcedureName): Procedure {
  const { serves, election, procedures } = model;
  const row = procedures?.[name];
  return {
    requires: usualRequirements(model, name),
    reachedPrimary: name === "promoteCluster" && row !== undefined ? "continues" : "handsOver",
    // A Raft group keeps its old configuration, and a primary without an election has none. Sentinels adopt the newer.
    leftOut: serves === "majority" || (serves === "primary" && election === "none") ? "continue" : "rejoin",
    membership: row === undefined ? "reset" : "kept",
    data: "copied",
    ...row,
  };
}

export function isDocumented({ procedures }: ApplicationModel, name: ProcedureName): boolean {
  return procedures?.[name] !== undefined && procedures[name].refusal === undefined;
}

/** Returns the time that a step of this kind is assumed to take without a `duration`, if it acts on a standby. */
export function assumedStepUs(
  { procedures, acrossClusters }: ApplicationModel,
  kind: string,
): Micros | undefined {
  if (acrossClusters === undefined) return undefined;
  if (kind === "switchover") return procedures?.switchoverCluster?.durationUs;
  return kind === "promoteReplica" || kind === "forceQuorum"
    ? procedures?.promoteCluster?.durationUs
    : undefined;
}

/** Whether restored members serve only together with a quorum of the members that the backup lists. */
export function restoreNeedsQuorum(model: ApplicationModel): boolean {
  return procedureOf(model, "restoreData").membership === "kept" && quorumOf(model) !== undefined;
}

/**
 * Whether a restore of damaged data loads the copy into all members at once, so that none copies it from another. That holds if
 * no single member can serve or has all the data. A store outside the cluster is restored as a whole, unless it has a size
 * and its members have volumes of their own.
 */
export function restoresAllMembers(model: ApplicationModel): boolean {
  const { serves, sharded, partitions, members, isPlaced, recovery } = model;
  if (isPlaced) return recovery?.sizeBytes === undefined || model.sharedVolume !== undefined;
  const isSpread =
    sharded === true || partitions !== undefined || members.some(({ role }) => role === "controller");
  return serves === "quorum" || isSpread || restoreNeedsQuorum(model);
}

/** Whether the product documents a restore after which the restored members serve without the lost ones. */
export function restoresAlone(model: ApplicationModel): boolean {
  return isDocumented(model, "restoreData") && !restoreNeedsQuorum(model);
}

function usualRequirements(model: ApplicationModel, name: ProcedureName): Procedure["requires"] {
  const { serves, election } = model;
  if (name === "forceQuorum" || name === "rebuildReplica") return [];
  const elects = name === "promoteReplica" || name === "promoteCluster" || name === "switchoverCluster";
  const needsQuorum = serves !== "primary" || (election === "members" && !neverStepsDown(model));
  return elects && needsQuorum ? ["quorum", "lock"] : ["lock"];
}
