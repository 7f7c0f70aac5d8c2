/**
 * Checks Raft's safety properties on the full state of a group, which is too slow for the simulation itself.
 */
import {
  checkSameEntry,
  type RaftInvariants,
  type RaftView,
  RaftViolation,
} from "../../src/raft/checkers.ts";

/**
 * Checks the safety properties of the Raft paper (figure 3) from scratch on the running members. If `past` is
 * given, it also compares their committed entries with that history.
 */
export function checkEverything(nodes: readonly RaftView[], past?: RaftInvariants): void {
  for (const [i, a] of nodes.entries()) {
    for (const b of nodes.slice(i + 1)) {
      if (a.role === "leader" && b.role === "leader" && a.term === b.term) {
        throw new RaftViolation("Election Safety", `members ${a.id} and ${b.id} both lead in term ${a.term}`);
      }
      checkLogsMatch(a, b);
      const from = Math.max(a.log.firstIndex, b.log.firstIndex);
      for (let index = from; index <= Math.min(a.commitIndex, b.commitIndex); index++) {
        checkSameEntry(b.id, b.log.entry(index), a.log.entry(index));
      }
    }
    if (past !== undefined) {
      for (let index = a.log.firstIndex; index <= a.commitIndex; index++) {
        const committed = past.committedEntry(index);
        if (committed !== undefined) checkSameEntry(a.id, a.log.entry(index), committed);
      }
    }
  }
}

/**
 * If two logs contain an entry with the same index and term, they are identical through that index (§5.3).
 */
function checkLogsMatch(a: RaftView, b: RaftView): void {
  let index = Math.min(a.log.lastIndex, b.log.lastIndex);
  const from = Math.max(a.log.firstIndex, b.log.firstIndex);
  while (index >= from && a.log.termAt(index) !== b.log.termAt(index)) index--;
  for (; index >= from; index--) {
    const [x, y] = [a.log.entry(index), b.log.entry(index)];
    if (x.term !== y.term || x.data !== y.data) {
      throw new RaftViolation(
        "Log Matching",
        `members ${a.id} and ${b.id} differ at index ${index} but match at a higher index`,
      );
    }
  }
}
