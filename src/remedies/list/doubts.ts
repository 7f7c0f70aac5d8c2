/**
 * The fixes that take away what the worse reading of a doubt needs. That reading is simulated with stand-ins, such as a slow
 * failover for a smart shutdown, so the causes of its run do not lead to these fixes. Those for the causes follow them.
 * Some simplifications have no worse reading at all, and only these fixes.
 */
import type { SimplificationName } from "../../base/simplification-names.ts";
import type { FixName, Need } from "./remedy.ts";

const DOUBT_FIXES: Readonly<Partial<Record<SimplificationName, readonly FixName[]>>> = {
  storeSetting: ["storeSetting"],
  deletedPrimary: ["smartShutdown"],
  laggingReplica: ["syncReplication"],
  lostAutoscaler: ["replicas", "spread"],
  strayEndpoints: ["narrowSelector"],
};

/**
 * People settle these doubts by making the better reading true, as by locking the backups. That is work by hand, so its result
 * may state the field that was open.
 */
export const SETTLED_BY_HAND: Readonly<Partial<Record<SimplificationName, FixName>>> = {
  storeSetting: "storeSetting",
  keptBackup: "longerRetention",
  protectedBackup: "protectedBackup",
};

export function needsForDoubt({
  name,
  of,
}: {
  readonly name: SimplificationName;
  readonly of: string;
}): Need[] {
  return (DOUBT_FIXES[name] ?? []).map((fix) => ({ fix, subject: of }));
}
