import type { Description } from "../description.ts";

export const DESCRIPTION: Description = {
  title: "Vault and OpenBao",
  category: "database",
  summary: "Integrated Raft storage, or an active pod that holds a lock in external storage",
  names: /(?<![a-z]|ansible.)vault|openbao/i,
  details: [
    "With integrated storage, the members hold a Raft election. The first election fails, so a failover takes about three timeouts, or two with pre-vote, which came with Vault 1.18. With external storage, the holder of a lock there is active, and needs no other pod.",
    "A configuration without a `seal` stanza qualifies a result, because a pod that restarts then stays sealed.",
  ],
};
