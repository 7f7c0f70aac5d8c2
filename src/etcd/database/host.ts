/** What the parts of `Database` need from the simulation that contains the group, and how they reach the members. */
import type { ConditionRow } from "../../base/metrics/conditions.ts";
import type { Micros } from "../../base/units/time.ts";
import { NONE } from "../../raft/state.ts";
import type { EtcdGroup } from "../group.ts";
import type { Server } from "../member/server.ts";

export type EtcdCondition = Omit<ConditionRow, "fromUs" | "untilUs">;

export interface DatabaseHost {
  /** Runs `action` after a delay on the group's clock. */
  after(delayUs: Micros, action: () => void): void;
  /** Whether the operator reaches the member. By default, no partition affects the operator. */
  reaches?(member: number): boolean;
  /** Reports a condition, or its end if `fact` is undefined. `key` identifies the condition across calls. */
  condition(key: string, fact: EtcdCondition | undefined): void;
}

/** Returns the running processes, the one that has applied the most entries first. */
export function serversByProgress(group: EtcdGroup): Server[] {
  return group.members.flatMap(({ server }) => server ?? []).sort((a, b) => b.appliedIndex - a.appliedIndex);
}

/** Returns the process to which a client with the addresses of all members would send a write, if there is one. */
export function writableServer(group: EtcdGroup): Server | undefined {
  return serversByProgress(group).find(
    ({ isReady, inbox, leader, isLearner, defragmentation }) =>
      isReady && leader !== NONE && !inbox.paused && !isLearner && !defragmentation.isRunning,
  );
}
