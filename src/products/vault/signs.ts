import type { Signs } from "../../scenario/applications/signs.ts";

/** Its profile has no `words`, because a row named "vault" is as often an archive of documents. */
export const SIGNS: Signs = {
  store: { kind: "other", images: ["vault"], remoteStorage: /\bstorage +"(?!raft|file|inmem)/ },
};
