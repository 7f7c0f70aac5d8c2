/**
 * A NATS cluster with JetStream, whose election timeout is 4 s to 9 s. Without JetStream any server serves, so no
 * profile applies.
 */

import type { BuiltInProfile } from "../../scenario/applications/built-in-profile.ts";
import { starts } from "../../scenario/applications/patterns.ts";
import { NATS_PROCEDURES } from "./procedures.ts";
import { NATS_ROWS } from "./settings.ts";

const SIGNS = [starts("nats-server"), "^port 6222$", "nats(-route)?://\\S+:6222"];

export const NATS: BuiltInProfile = {
  name: "nats",
  title: "NATS JetStream",
  rank: 200,
  sources: ["https://github.com/nats-io/nats-server: server/raft.go", "https://github.com/nats-io/k8s"],
  assumes: "its streams have a replica on every server",
  assumedLayout: "replicates every stream",
  procedures: NATS_PROCEDURES,
  settingRows: NATS_ROWS,
  peerProbe: {
    pattern: /\/healthz(?!.*js-(server-only|enabled))/,
    source: "https://github.com/nats-io/k8s/issues/1040",
  },
  workloads: [
    {
      image: "(^|/)nats$",
      signs: SIGNS,
      when: ["jetstream\\W*(\\{|enabled|true)|^container .* (-js|--jetstream)( |$)", "\\broutes\\b"],
    },
  ],
  rule: { serves: "majority", detection: { uniform: { min: "4s", max: "9s" } }, promotion: "100ms" },
};

export const PROFILES = [NATS];
