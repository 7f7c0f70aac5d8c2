import type { Description } from "../description.ts";

export const DESCRIPTION: Description = {
  title: "NATS JetStream",
  category: "broker",
  summary: "A cluster whose streams are replicated with Raft",
  names: /(?<![a-z])nats(?![a-z])|jetstream/i,
};
