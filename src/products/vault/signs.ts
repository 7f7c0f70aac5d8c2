import type { Signs } from "../../scenario/applications/signs.ts";

/** The injector reads its flags with Go's strconv.ParseBool. */
const TRUE = /^(?:1|t|true)$/i;

/** Its profile has no `words`, because a row named "vault" is as often an archive of documents. */
export const SIGNS: Signs = {
  store: { kind: "other", images: ["vault"], remoteStorage: /\bstorage +"(?!raft|file|inmem)/ },
  secretServer: {
    image: /(?:^|\/)(?:vault(?:-enterprise)?|openbao)(?:[:@]|$)/,
    provider: { name: "vault", addressParameter: "vaultAddress" },
    injectedAddress,
  },
};

function injectedAddress(annotations: Readonly<Record<string, string>>): string | undefined {
  const setting = (key: string) => annotations[`vault.hashicorp.com/${key}`];
  const waits =
    TRUE.test(setting("agent-inject") ?? "") && TRUE.test(setting("agent-pre-populate") ?? "true");
  return waits ? (setting("service") ?? "") : undefined;
}
