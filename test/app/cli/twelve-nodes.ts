/** Writes variants of the scenario that the answers about months share. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { ROOT, type Workspace } from "./harness.ts";

const TWELVE_NODES = readFileSync(join(ROOT, "test/answers/common/twelve-nodes.yaml"), "utf8");

export interface Changes {
  /** Replaces `price: 0.4` in each pool. */
  readonly pool?: string;
  /** The fields of a second pool in each zone, which is named `other` and has no nodes. */
  readonly otherPool?: string;
  readonly topology?: string;
  readonly spec?: string;
  readonly isInTwoSites?: boolean;
}

export function writeTwelveNodes(workspace: Workspace, changes: Changes = {}): string {
  const { pool, otherPool, topology, spec, isInTwoSites } = changes;
  const other =
    otherPool && `, { name: other, count: 0, allocatable: { cpu: "8", memory: 32Gi }, ${otherPool} }`;
  const scenario = TWELVE_NODES.replace("price: 0.4", pool ?? "price: 0.4")
    .replace("] }\n", `${other ?? ""}] }\n`)
    .replace(/^ +- (\{ name: c,.*)/m, isInTwoSites ? "      - { name: far, zones: [$1] }" : "$&")
    .replace("  topology:\n", `  ${spec ?? ""}\n  topology:\n    ${topology ?? ""}\n`);
  return workspace.write("scenario.yaml", scenario);
}
