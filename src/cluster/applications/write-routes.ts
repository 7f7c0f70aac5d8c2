/** Decides the path of a write through an application, from the member that has received it. */
import type { Member, Members } from "./members.ts";
import type { Replication } from "./replication.ts";
import type { ApplicationModel } from "./rules/model.ts";
import { allOf, confirmedAfter, toPrimary, type Wait, type WritePlan } from "./rules/write-plan.ts";

/** `leader` is the leader in office. Returns undefined if the write waits for no other member. */
export function planWrite(
  member: Member,
  leader: Member | undefined,
  { removal, sharded, commit }: ApplicationModel,
  members: Members,
  replication: Replication,
): WritePlan | undefined {
  if (leader === undefined) {
    const across = replication.writer === undefined ? [] : replication.waitsFrom(member);
    const quorum = quorumFrom(member, members);
    const all = commit?.awaits === "all" ? [allOf(quorum.from, quorum.to)] : [];
    // Without a leader, no single member knows that it has the latest data.
    return confirmedAfter([{ ...quorum, isForReads: true }, ...all, ...across]);
  }
  // If every replica confirms each write, any of them can answer a read.
  if (commit?.forwardsToShard) return throughShards(member, members, replication, removal === undefined);
  // In Galera any member replicates its own writes, and with shards each member leads some.
  const origin = member.holdsData && (removal !== undefined || sharded) ? member : leader;
  const [from, to] = [members.homeOf(member), members.homeOf(origin)];
  const forwarded = origin === member ? [] : [member.holdsData ? allOf(from, [to]) : toPrimary(from, to)];
  return confirmedAfter(forwarded, replication.waitsFrom(origin));
}

/** One member stands for the leaders of all shards in its centre. */
function throughShards(
  member: Member,
  members: Members,
  replication: Replication,
  forwardsReads: boolean,
): WritePlan | undefined {
  const from = members.homeOf(member);
  const holders = members.primary.running.filter((one) => one.holdsData && replication.isInStep(one));
  if (holders.length === 0) return undefined;
  return [...Map.groupBy(holders, (one) => members.homeOf(one))].map(([centre, there]) => {
    const waits = replication.waitsFrom(there[0] ?? member);
    const forwarded = forwardsReads ? toPrimary(from, centre) : allOf(from, [centre]);
    const stages = centre === from ? [waits] : [[forwarded], waits];
    return { kind: "confirmed", fraction: there.length / holders.length, stages };
  });
}

function quorumFrom(member: Member, members: Members): Wait {
  const { running, quorum } = members.primary;
  const others = running.filter((one) => one !== member && one.votes && members.reaches(member, one));
  const to = others.map((one) => members.homeOf(one));
  return { from: members.homeOf(member), to, count: Math.min(to.length, quorum - (member.votes ? 1 : 0)) };
}
