/** Records the members of the external services and of replicated storage. */
import type { ReplicaGroup, States, StoreMember } from "../../base/playback/recording.ts";
import type { Member } from "../applications/members.ts";
import type { PlacedStore } from "../applications/placed-store.ts";
import type { PlacedStores } from "../applications/placed-stores.ts";
import { ChangeWriter, DistinctValues, type RecordingClock } from "./change-writer.ts";

export class StoreChanges {
  readonly names = new DistinctValues<string>();
  readonly groups: ChangeWriter<States["stores"]>;

  constructor(clock: RecordingClock, placed: PlacedStores | undefined) {
    this.groups = new ChangeWriter<States["stores"]>(clock, []);
    placed?.onUpdate(({ model: { name } }) =>
      this.groups.set(this.names.indexOf(name), placed.named(name).map(groupOf)),
    );
  }
}

function groupOf({ application }: PlacedStore): ReplicaGroup {
  const { members, primary, serving, withheld } = application;
  const roleOf = (member: Member): StoreMember["role"] => {
    if (member.pod === primary) return "primary";
    if (!member.holdsData) return "witness";
    return members.isStandby(member) ? "standby" : "replica";
  };
  const leader = primary && members.of(primary);
  const stateOf = (member: Member): StoreMember["state"] => {
    if (!members.started.includes(member)) return "down";
    if (member.standing !== "active") return member.standing;
    if (leader !== undefined && !members.reaches(member, leader)) return "cutOff";
    return withheld.has(member.pod) ? "behind" : "running";
  };
  return {
    isServing: serving.size > 0,
    members: members.all.map((one) => ({ centre: one.pod.node, role: roleOf(one), state: stateOf(one) })),
  };
}
