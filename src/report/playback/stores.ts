/** The external services and the replicated storage, on the map and in the inspector. */
import type { ReplicaGroup, StoreMember } from "../../base/playback/recording.ts";
import { listText, nameText } from "../../base/words.ts";
import { causeSentences, conditionSentencesOf, type Findings, type Item, itemList } from "./findings.ts";
import type { Playback } from "./playback.ts";
import type { ClusterState } from "./state.ts";
import type { Status } from "./status.ts";

const MEMBER_STATUS: Readonly<Record<Exclude<StoreMember["state"], "running">, Status>> = {
  down: { text: "down", health: "down" },
  fenced: { text: "fenced", health: "down" },
  detached: { text: "detached", health: "degraded" },
  cutOff: { text: "cut off", health: "degraded" },
  behind: { text: "catching up", health: "degraded" },
};

export function inspectStore(state: ClusterState, id: number): Findings {
  const { playback } = state;
  const [name, groups] = [playback.stores?.[id], state.stores.of(id)];
  const conditions = conditionSentencesOf(state, (of) => of === name);
  return {
    status: storeStatus(playback, groups),
    explanation: conditions.length > 0 ? conditions : causeSentences(state, ({ object }) => object === name),
    lists: groups.map((group, index) =>
      itemList(
        groups.length === 1 ? "Members" : `Members of placement ${index + 1}`,
        group.members.map((member, ordinal) => {
          const { text, health } = memberStatus(member, group);
          const centre = centreOf(playback, member);
          return {
            selection: { kind: "centre", name: centre },
            text: `${ordinal + 1} in ${centre}`,
            detail: text,
            health,
          };
        }),
      ),
    ),
  };
}

export function storeStatus(playback: Playback, groups: readonly ReplicaGroup[]): Status {
  if (groups.length === 0) return { text: "no volumes", health: "unknown" };
  const members = groups.flatMap((group) => group.members);
  const primaries = members.filter(({ role }) => role === "primary").map((one) => centreOf(playback, one));
  if (primaries.length === 0) return { text: "no primary", health: "down" };
  const stopped = groups.filter(({ isServing }) => !isServing).length;
  if (stopped > 0)
    return { text: stopped < groups.length ? "some volumes hang" : "writes blocked", health: "down" };
  const text = `primary in ${listText([...new Set(primaries)])}`;
  return members.every(({ state }) => state === "running")
    ? { text, health: "ok" }
    : { text: `${text}, short of members`, health: "degraded" };
}

/** Members of one store that have the same role and state are listed once. */
export function storeMembersIn({ playback, stores }: ClusterState, centre: number): Item[] {
  return (playback.stores ?? []).flatMap((name, id) => {
    const statuses = stores
      .of(id)
      .flatMap((group) =>
        group.members.flatMap((one) => (one.centre === centre ? memberStatus(one, group) : [])),
      );
    return [...new Map(statuses.map(({ text, health }) => [text, health]))].map(
      ([text, health]): Item => ({
        selection: { kind: "store", name },
        text: `${nameText(name)} ${text}`,
        health,
      }),
    );
  });
}

export function stoppedStores({ playback, stores }: ClusterState): Item[] {
  return (playback.stores ?? []).flatMap((name, id): Item | [] => {
    const { text, health } = storeStatus(playback, stores.of(id));
    return health === "down"
      ? { selection: { kind: "store", name }, text: `${nameText(name)}: ${text}`, health }
      : [];
  });
}

function memberStatus({ role, state }: StoreMember, { isServing }: ReplicaGroup): Status {
  if (state !== "running") return { ...MEMBER_STATUS[state], text: `${role}, ${MEMBER_STATUS[state].text}` };
  return role === "primary" && !isServing
    ? { text: "primary, writes blocked", health: "degraded" }
    : { text: role, health: "ok" };
}

function centreOf({ centres }: Playback, { centre }: StoreMember): string {
  return centres[centre]?.name ?? "";
}
