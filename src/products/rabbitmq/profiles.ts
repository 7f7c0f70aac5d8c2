/**
 * The rule is that of quorum queues and of the metadata store. Raft's failure detector polls at an interval, and a
 * follower then waits for one more interval before it calls an election (Ra's election_timeout_action). Erlang itself gives
 * up a silent node after 75 % to 125 % of `net_ticktime`, and notices a closed connection at once. The promotion time
 * is an estimate.
 */

import type { BuiltInProfile } from "../../scenario/applications/built-in-profile.ts";
import { distributionOf, exactly, mechanism } from "../../scenario/applications/mechanism.ts";
import { starts } from "../../scenario/applications/patterns.ts";
import { RABBITMQ_PROCEDURES } from "./procedures.ts";
import { BOOT_PROBE, RABBITMQ_ROWS } from "./settings.ts";

/** The key in rabbitmq.conf, or that of the library aten in advanced.config or among Erlang's arguments. */
const POLL_INTERVAL = "(?:adaptive_failure_detector\\.|\\baten\\b[^\\]]*?\\b)poll_interval";

const SIGNS = [starts("rabbitmq-server"), "^port 25672$", "cluster_formation\\."];

export const RABBITMQ: BuiltInProfile = {
  name: "rabbitmq",
  title: "RabbitMQ",
  rank: 120,
  sources: [
    "https://www.rabbitmq.com/docs/quorum-queues",
    "https://www.rabbitmq.com/docs/partitions",
    "https://github.com/rabbitmq/rabbitmq-website: raft.adaptive_failure_detector.poll_interval",
  ],
  assumes: "its queues are quorum queues",
  assumedLayout: "has only quorum queues",
  procedures: RABBITMQ_PROCEDURES,
  settingRows: RABBITMQ_ROWS,
  peerProbe: BOOT_PROBE,
  workloads: [
    {
      image: "(^|/)rabbitmq$",
      signs: SIGNS,
      when: ["cluster_formation|^owner rabbitmq.com/RabbitmqCluster$|^RABBITMQ_USE_LONGNAME=true"],
    },
  ],
  rule: {
    serves: "majority",
    promotion: { uniform: { min: "100ms", max: "1s" } },
  },
  mechanism: mechanism(
    {
      pollInterval: { pattern: POLL_INTERVAL, default: "5s", unit: "ms" },
      netTicktime: { pattern: "net_ticktime", default: "60s", unit: "s" },
    },
    ({ pollInterval, netTicktime }) => ({
      detectionUs: distributionOf((uniform) =>
        Math.min(pollInterval * (1 + uniform()), netTicktime * (0.75 + uniform() / 2)),
      ),
      crashDetectionUs: exactly(0),
    }),
  ),
};

export const PROFILES = [RABBITMQ];
