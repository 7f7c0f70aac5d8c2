import type { Description } from "../description.ts";

export const DESCRIPTION: Description = {
  title: "Vault and OpenBao",
  category: "database",
  summary: "Integrated Raft storage, or an active pod that holds a lock in external storage",
  names: /(?<![a-z])vault|openbao/i,
};
