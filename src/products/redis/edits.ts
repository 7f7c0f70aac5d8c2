/** How the fixes change the settings of Redis and Valkey with Sentinel. */

import type { ProductEdits, SettingChange } from "../../remedies/fixes/product-edits.ts";
import { rewritten, values, withVariables } from "../../remedies/fixes/setting-text.ts";
import type { Store } from "../../remedies/fixes/store.ts";
import { DETECTION_FACTOR, shorterDetection } from "../../remedies/fixes/stores/detection.ts";

export const MIN_REPLICAS = "min_(?:replicas|slaves)_to_write";

export const EDITS: ProductEdits = {
  profiles: { "redis-sentinel": { fasterDetection, stepDown } },
  replicatedForm: {
    image: /^(redis|valkey)\d*$/,
    port: 6379,
    precedence: 4,
    profile: "redis-sentinel",
    text: "members with Sentinel",
    assumes: "its clients ask Sentinel",
    cost: "A failover of Redis loses the last writes.",
  },
};

function fasterDetection(store: Store, original: Store): SettingChange {
  const shorter = values({
    "down_after_milliseconds(?: +[a-z][\\w-]*)?": (old) => Math.round(DETECTION_FACTOR * Number(old)) || old,
  });
  return shorterDetection(store, original, {
    setting: "down-after-milliseconds",
    editsIn: ({ targets }) => rewritten(targets, shorter),
  });
}

function stepDown({ targets }: Store): SettingChange {
  const flag = "--min-replicas-to-write 1";
  return {
    summary: "min-replicas-to-write 0 -> 1",
    cost: "A master refuses writes once it has had no replica for 10s.",
    edits:
      rewritten(targets, values({ [MIN_REPLICAS]: (old) => (old === "0" ? 1 : old) })) ??
      rewritten(targets, (text) =>
        /^(redis|valkey)\.conf=/.test(text) ? `${text.trimEnd()}\n${flag.slice(2)}\n` : undefined,
      ) ??
      withVariables(targets, /bitnami.*redis(:|$)/, {
        REDIS_EXTRA_FLAGS: (old) => (old ? `${old} ${flag}` : flag),
      }),
    rule: { stepDown: "10s" },
    setting: "min-replicas-to-write",
  };
}
