/** The sizes of Raft messages on the wire. */
import type { Message } from "../../raft/messages.ts";
import type { GroupContext } from "./process-types.ts";

/** Approximate size of a Raft message without entries, including protobuf encoding and framing. */
export const MESSAGE_BYTES = 60;
/** The overhead of an entry in addition to its data. */
const ENTRY_BYTES = 20;

/**
 * Returns the size of a Raft message in bytes. Do not use it for snapshots, which are as large as the
 * database.
 */
export function messageBytes(message: Message, group: Pick<GroupContext, "proposal">): number {
  let bytes = MESSAGE_BYTES;
  const { type } = message;
  if (type === "AppendEntries")
    for (const { data } of message.entries) bytes += ENTRY_BYTES + (group.proposal(data)?.bytes ?? 0);
  else if (type === "Propose") for (const data of message.data) bytes += group.proposal(data)?.bytes ?? 0;
  return bytes;
}
