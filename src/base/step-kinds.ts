/** The table of runbook steps. Other files read a step's traits instead of keeping lists of steps. */

export type StepTrait =
  /** It changes nothing that a Service or a quorum depends on. */
  | "passive"
  /** At a fixed time, it is ordinary work, unless it turns out to end an outage. */
  | "routine"
  /** It can itself cause an outage or lose data. */
  | "disruptive"
  /** It can take pods, traffic or a primary away, so it tests a recovery even if no request fails. */
  | "interrupts"
  /** It changes which nodes take pods, or how many pods there are and what they request. */
  | "changesCapacity"
  /** It declares nodes dead, which no operator does without a failure. */
  | "fencesNodes"
  /** After a repair, it belongs to the way back to normal operation. */
  | "returning"
  /** It acts on an application. */
  | "onData"
  /** It needs neither the API, the etcd nor the machines of any one cluster. */
  | "shared"
  /** It can name the same workload in every cluster, or names nothing. */
  | "ambiguous"
  /** The application's other members have to catch up afterwards. */
  | "leavesMembersOut"
  /** It can return the API objects to an earlier state. */
  | "rollsBackEtcd";

const STEP_KINDS = {
  wait: ["passive", "routine", "shared"],
  waitUntil: ["passive", "routine", "returning", "ambiguous"],
  shiftTrafficFrom: ["shared", "interrupts"],
  restoreTrafficTo: ["shared", "returning"],
  cordon: ["routine", "changesCapacity"],
  uncordon: ["routine", "returning", "changesCapacity"],
  drain: ["routine", "interrupts", "changesCapacity"],
  upgrade: ["routine", "interrupts", "changesCapacity"],
  outOfService: ["fencesNodes", "interrupts"],
  inService: ["returning"],
  deleteNode: ["routine", "interrupts", "changesCapacity"],
  addNodes: ["changesCapacity"],
  deletePods: ["routine", "ambiguous", "interrupts"],
  scale: ["routine", "ambiguous", "interrupts", "changesCapacity"],
  scaleUp: ["ambiguous", "changesCapacity"],
  rolloutUndo: ["routine", "ambiguous", "interrupts", "changesCapacity"],
  rolloutRestart: ["routine", "returning", "ambiguous", "interrupts"],
  reconfigure: ["routine", "ambiguous"],
  addMember: ["returning"],
  promote: [],
  removeMember: [],
  backup: ["passive", "routine"],
  /** A scenario writes it as `fence` with `of: etcd`. */
  fenceEtcd: ["disruptive", "interrupts"],
  forceNewCluster: ["disruptive", "rollsBackEtcd", "interrupts"],
  restore: ["disruptive", "rollsBackEtcd", "ambiguous", "interrupts"],
  deleteKeys: ["ambiguous"],
  compact: ["ambiguous"],
  defragment: ["ambiguous"],
  disarm: ["ambiguous"],
  fence: ["onData", "shared", "disruptive", "interrupts"],
  promoteReplica: ["onData", "shared", "disruptive", "leavesMembersOut", "interrupts"],
  relaxReplication: ["onData", "shared"],
  restoreReplication: ["onData", "shared", "returning"],
  forceQuorum: ["onData", "shared", "disruptive", "leavesMembersOut", "interrupts"],
  restoreData: ["onData", "shared", "disruptive", "leavesMembersOut", "interrupts"],
  rebuildReplica: ["onData", "shared", "returning"],
  switchover: ["onData", "shared", "returning", "interrupts"],
} as const satisfies Record<string, readonly StepTrait[]>;

export type StepKind = keyof typeof STEP_KINDS;

export type StepWith<Trait extends StepTrait> = {
  [Kind in StepKind]: Trait extends (typeof STEP_KINDS)[Kind][number] ? Kind : never;
}[StepKind];

const TRAITS = new Map<string, readonly StepTrait[]>(Object.entries(STEP_KINDS));

/** The rows of a run have `kind` as text. An unknown one has no traits. */
export function isStep<Trait extends StepTrait>(kind: string, trait: Trait): kind is StepWith<Trait> {
  return TRAITS.get(kind)?.includes(trait) ?? false;
}

export function stepsWith<Trait extends StepTrait>(trait: Trait): StepWith<Trait>[] {
  return [...TRAITS.keys()].filter((kind) => isStep(kind, trait));
}
