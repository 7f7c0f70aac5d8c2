import { minorityOf, type SettingRow, stops } from "../../scenario/applications/settings/row.ts";

export const VAULT_ROWS: readonly SettingRow[] = [
  {
    image: /(^|\/)(vault|openbao)$/,
    source: "https://developer.hashicorp.com/vault/docs/concepts/seal",
    find: ({ ofStore, all, voters, rule }) =>
      ofStore.has(/\bstorage"?[\s:{]+"(?!inmem)/) &&
      !all.has(/\bseal"?[\s:{[]+"(?!shamir)|_SEAL_TYPE=|unseal/i) && {
        ...stops(
          "no seal stanza",
          "a pod that restarts stays sealed until it is unsealed by hand",
          rule.quorum === 1 ? voters - 1 : minorityOf(voters),
        ),
        after: "restart",
      },
  },
];
