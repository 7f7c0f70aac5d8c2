/** Names the store and the link, for requests that fail or are slow because they wait for a commit. */
import type { Cause } from "../../base/metrics/causes.ts";
import { CAUSES } from "../../base/metrics/conditions.ts";
import { storageCause } from "../../base/metrics/storage-faults.ts";
import type { Commit } from "../applications/commit.ts";
import type { WritePart } from "../applications/rules/write-plan.ts";
import type { ClusterCore } from "../core.ts";
import { Blame } from "./blame.ts";
import { commitFacts } from "./commit-facts.ts";

/** Explains the commit's `failureRate`. */
export function whyCommitFails(commit: Commit, core: ClusterCore): Blame {
  const blame = new Blame();
  for (const part of commit.plan)
    if (part.kind !== "confirmed") blame.add(unconfirmed(commit, part), part.fraction);
  if (commit.lostFraction > 0) blame.add(slowCommit(commit, core), commit.lostFraction);
  return blame;
}

export function slowCommit(commit: Commit, core: ClusterCore): Cause {
  const facts = commitFacts(commit, core);
  const { from, to, isLossy } = facts;
  const place = from === to ? `network inside ${from}` : `link from ${from} to ${to}`;
  const detail = `the ${isLossy ? "lossy " : ""}${place}`;
  return {
    kind: "slowCommit",
    object: commit.of,
    effect: "direct",
    detail,
    facts: { commit: facts },
  };
}

/** Explains the requests that fail in a queue whose places are all held by writes that wait for this commit. */
export function whyCommitHolds(commit: Commit, core: ClusterCore): Cause {
  for (const part of commit.plan) if (part.kind === "stalled") return unconfirmed(commit, part);
  return slowCommit(commit, core);
}

function unconfirmed(
  { of }: Commit,
  { cause: outage, partitions, storage }: Exclude<WritePart, { kind: "confirmed" }>,
): Cause {
  if (storage !== undefined) return storageCause(of, storage);
  const cause = { effect: "direct", detail: CAUSES[outage] } as const;
  if (partitions === undefined) return { kind: "noPrimary", object: of, ...cause, facts: { outage } };
  return {
    kind: "partitionsUnavailable",
    object: partitions.of,
    ...cause,
    // A silent broker delays every topic.
    ...(partitions.topic !== undefined &&
      outage !== "silentFollower" && { detail: `${cause.detail} (topic ${partitions.topic})` }),
    facts: { outage, partitions },
  };
}
