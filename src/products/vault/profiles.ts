/**
 * Vault and OpenBao. With integrated storage, the members hold a Raft election, with pre-vote since Vault 1.18. With
 * external storage, the holder of a lock there is active, and needs no other Vault pod. The lock's lifetime and the
 * promotion time are estimates.
 */

import type { BuiltInProfile } from "../../scenario/applications/built-in-profile.ts";
import { starts } from "../../scenario/applications/patterns.ts";
import { hashicorpRaft } from "../consul/hashicorp-raft.ts";
import { VAULT_PROCEDURES } from "./procedures.ts";
import { VAULT_ROWS } from "./settings.ts";

const SIGNS = [starts("(vault|bao) server"), "^port 8201$", '^\\s*storage "raft"'];

export const VAULT: BuiltInProfile = {
  name: "vault",
  title: "Vault",
  rank: 180,
  sources: [
    "https://developer.hashicorp.com/vault/docs/configuration/storage/raft",
    "https://github.com/hashicorp/vault-helm",
  ],
  assumes: "restarted pods unseal themselves",
  procedures: VAULT_PROCEDURES,
  settingRows: VAULT_ROWS,
  workloads: [
    {
      image: "(^|/)(vault|vault-enterprise|openbao)$",
      signs: SIGNS,
      unless: ["^container \\S+ \\S*(vault|bao)\\S* (.* )?(agent|proxy|-dev)( |$)", 'storage "(file|inmem)"'],
    },
  ],
  rule: {
    serves: "majority",
    promotion: { uniform: { min: "1s", max: "5s" } },
    primaryLabel: ["vault-active=true", "openbao-active=true"],
    replicaLabel: ["vault-active=false", "openbao-active=false"],
  },
  overrides: [
    { when: '^\\s*storage "(?!raft)', quorum: 1, detection: { uniform: { min: "15s", max: "30s" } } },
  ],
  mechanism: hashicorpRaft("performance_multiplier", "vault(-enterprise)?:v?(1\\.(1[89]|[2-9]\\d)|[2-9])\\."),
};

export const PROFILES = [VAULT];
