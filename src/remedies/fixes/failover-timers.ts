/** The fix that makes the members of a store notice a lost primary sooner. */
import { durationText } from "../../base/units/duration-text.js";
import { formatDuration, MILLISECOND, SECOND } from "../../base/units/time.js";
import type { Variate } from "../../base/units/variate.js";
import { mean } from "../../engine/variates.js";
import { durationUs } from "../../scenario/scalars.js";
import { fixOf } from "./fix.js";
import { patroniEdits, patroniNote, rewritten, values } from "./setting-text.js";
import { ofStore, type Store, type StoreChange, storeIn } from "./store.js";

/** Patroni's smallest `ttl` is two thirds of its default, and other applications allow at least as much. */
const DETECTION_FACTOR = 2 / 3;
const PATRONI_TTL_MIN_SECONDS = 20;
const SHORTER_TIMERS = "Shorter timers also fail over after a short stall.";

export const FASTER_FAILOVER = fixOf(
  ofStore((store, { files }) => {
    const { application, stated } = store;
    const { election, detectionUs, profile } = application;
    // An operator waits for Kubernetes to notice the loss.
    if (election === "operator" || election === "none" || mean(detectionUs) === 0) return undefined;
    const original = storeIn(files.original, application);
    if (profile === "patroni" && stated.detection === undefined && store.targets.length > 0)
      return patroniTimers(store, original);
    const downAfter = (one: Store) =>
      rewritten(
        one.targets,
        values({
          "down_after_milliseconds(?: +[a-z][\\w-]*)?": (old) =>
            Math.round(DETECTION_FACTOR * Number(old)) || old,
        }),
      );
    const edits = profile === "redis-sentinel" ? downAfter(store) : undefined;
    // The timer is shortened only once.
    const timers = (one: Store): string =>
      JSON.stringify([one.stated.detection, downAfter(one)?.map((edit) => "value" in edit && edit.value)]);
    if (timers(store) !== timers(original)) return undefined;
    return {
      summary: `failover detection ${durationText(mean(detectionUs))} -> ${durationText(DETECTION_FACTOR * mean(detectionUs))}`,
      cost: SHORTER_TIMERS,
      edits,
      rule: { detection: shortened(detectionUs) },
      setting: profile === "redis-sentinel" ? "down-after-milliseconds" : "the application's own timers",
    };
  }),
);

/** Patroni requires loop_wait + 2 × retry_timeout ≤ ttl. */
function patroniTimers(store: Store, { settings: { configuration = {} } }: Store): StoreChange | undefined {
  const seconds = (name: string, usual: string): number =>
    durationUs(String(configuration[name] ?? usual)) / SECOND;
  const old = seconds("ttl", "30s");
  const ttl = Math.max(PATRONI_TTL_MIN_SECONDS, Math.round(DETECTION_FACTOR * old));
  if (ttl >= old) return undefined;
  const loop = Math.min(seconds("loopWait", "10s"), Math.floor(ttl / 4));
  const retry = Math.min(seconds("retryTimeout", "10s"), Math.floor((ttl - loop) / 2));
  return {
    summary: `ttl ${old} -> ${ttl}, loop_wait ${loop}, retry_timeout ${retry}`,
    cost: SHORTER_TIMERS + patroniNote(store),
    edits: patroniEdits(store, { ttl, loop_wait: loop, retry_timeout: retry }),
    rule: { configuration: { ttl: `${ttl}s`, loopWait: `${loop}s`, retryTimeout: `${retry}s` } },
    setting: "Patroni's timers",
  };
}

function shortened(variate: Variate): unknown {
  const text = (us: number): string =>
    formatDuration(Math.round((DETECTION_FACTOR * us) / (100 * MILLISECOND)) * 100 * MILLISECOND);
  return variate.kind === "uniform"
    ? { uniform: { min: text(variate.min), max: text(variate.max) } }
    : text(mean(variate));
}
