/** The fixes that make the members of a store notice a lost primary sooner. */
import { durationText } from "../../base/units/duration-text.ts";
import { formatDuration, MILLISECOND, SECOND } from "../../base/units/time.ts";
import type { Variate } from "../../base/units/variate.ts";
import type { ApplicationModel } from "../../cluster/applications/rules/model.ts";
import { mean } from "../../engine/variates.ts";
import { durationUs } from "../../scenario/scalars.ts";
import { type Obstacle, setMembers } from "../workloads/remedy.ts";
import { defineFixes, eachOf, type Proposal, RANK } from "./fix.ts";
import { CLOUDNATIVEPG } from "./replication.ts";
import { patroniEdits, patroniSteps, rewritten, values } from "./setting-text.ts";
import { ofStore, resourceOf, type Store, type StoreChange, storeIn } from "./store.ts";

/** Patroni's smallest `ttl` is two thirds of its default. `leastFactor` has the products that can allow less than that. */
const DETECTION_FACTOR = 2 / 3;
/** Patroni's "Dynamic Configuration Settings". */
const PATRONI_TTL_MIN_SECONDS = 20;
const PATRONI_LIMIT = `Patroni allows no ttl below ${PATRONI_TTL_MIN_SECONDS}s.`;
const SHORTER_TIMERS = "Shorter timers also fail over after a short stall.";

const FASTER_FAILOVER = eachOf(
  ofStore((store, { files }) => {
    const { application, stated } = store;
    const { election, detectionUs, profile } = application;
    // An operator waits for Kubernetes to notice the loss.
    if (election === "operator" || election === "none" || mean(detectionUs) === 0) return undefined;
    const original = storeIn(files.original, application);
    if (profile === "patroni" && stated.detection === undefined && store.targets.length > 0)
      return patroniTimers(store, original);
    const factor = leastFactor(application, original);
    if (typeof factor !== "number") return factor;
    const downAfter = (version: Store) =>
      rewritten(
        version.targets,
        values({
          "down_after_milliseconds(?: +[a-z][\\w-]*)?": (old) => Math.round(factor * Number(old)) || old,
        }),
      );
    const edits = profile === "redis-sentinel" ? downAfter(store) : undefined;
    // The timer is shortened only once.
    const timers = (version: Store): string =>
      JSON.stringify([
        version.stated.detection,
        downAfter(version)?.map((edit) => "value" in edit && edit.value),
      ]);
    if (timers(store) !== timers(original)) return undefined;
    return {
      summary: `failover detection ${durationText(mean(detectionUs))} -> ${durationText(factor * mean(detectionUs))}`,
      cost: SHORTER_TIMERS,
      edits,
      rule: { detection: shortened(detectionUs, factor) },
      setting: profile === "redis-sentinel" ? "down-after-milliseconds" : "the application's own timers",
    };
  }),
);

export const FIXES = defineFixes({
  fasterFailover: { rank: RANK.timer, alternatives: FASTER_FAILOVER },
  /** The delay was set to ride out short faults, so some of it is kept if that is enough. */
  failoverDelay: { rank: RANK.timer, alternatives: eachOf(failoverDelayOf(30), failoverDelayOf(0)) },
});

function failoverDelayOf(seconds: number): Proposal {
  const delayIn = ({ settings }: Store): number =>
    durationUs(String(settings.configuration?.failoverDelay ?? "0s")) / SECOND;
  return ofStore((store, { files }) => {
    if (delayIn(store) <= seconds) return undefined;
    const cluster = resourceOf(store, CLOUDNATIVEPG);
    return {
      summary: `failoverDelay ${delayIn(storeIn(files.original, store.application))} -> ${seconds}`,
      topic: "failoverDelay",
      cost: SHORTER_TIMERS,
      edits: cluster && setMembers(cluster, ["spec"], { failoverDelay: seconds }),
      rule: { configuration: { failoverDelay: `${seconds}s` } },
      setting: "failoverDelay",
    };
  });
}

/** Returns the fraction of its detection time that the product's settings can reach. */
function leastFactor(
  { profile, lock, detectionUs }: ApplicationModel,
  { stated, settings: { configuration = {} } }: Store,
): number | Obstacle {
  switch (profile) {
    // minElectionTimeoutDefault and maxElectionTimeoutDefault in server/raft.go
    case "nats":
      return { obstacle: "NATS has no setting for its election timeout." };
    // The multiplier is a whole number, and 0 selects the default (raft_multiplier in Consul's agent configuration).
    case "consul":
    case "vault":
      return Number(configuration.multiplier) === 1
        ? { obstacle: `${profile === "consul" ? "Consul" : "Vault"} allows no Raft multiplier below 1.` }
        : DETECTION_FACTOR;
    case "patroni": {
      // A stated detection time stands for the ttl, which the manifests may not show.
      const ttlUs = stated.detection === undefined && lock ? lock.ttlUs : mean(detectionUs);
      const factor = (PATRONI_TTL_MIN_SECONDS * SECOND) / ttlUs;
      return factor < 1 ? Math.max(DETECTION_FACTOR, factor) : { obstacle: PATRONI_LIMIT };
    }
    default:
      return DETECTION_FACTOR;
  }
}

/** Patroni requires loop_wait + 2 × retry_timeout ≤ ttl. These are never lowered to its minimums of 1 s and 3 s. */
function patroniTimers(store: Store, { settings: { configuration = {} } }: Store): StoreChange | Obstacle {
  const seconds = (name: string, usual: string): number =>
    durationUs(String(configuration[name] ?? usual)) / SECOND;
  const old = seconds("ttl", "30s");
  const ttl = Math.max(PATRONI_TTL_MIN_SECONDS, Math.round(DETECTION_FACTOR * old));
  if (ttl >= old) return { obstacle: PATRONI_LIMIT };
  const loop = Math.min(seconds("loopWait", "10s"), Math.floor(ttl / 4));
  const retry = Math.min(seconds("retryTimeout", "10s"), Math.floor((ttl - loop) / 2));
  const timers = { ttl, loop_wait: loop, retry_timeout: retry };
  return {
    summary: `ttl ${old} -> ${ttl}, loop_wait ${loop}, retry_timeout ${retry}`,
    cost: SHORTER_TIMERS,
    edits: patroniEdits(store, timers),
    stepsAfter: patroniSteps(store, timers),
    rule: { configuration: { ttl: `${ttl}s`, loopWait: `${loop}s`, retryTimeout: `${retry}s` } },
    setting: "Patroni's timers",
  };
}

function shortened(variate: Variate, factor: number): unknown {
  const text = (us: number): string =>
    formatDuration(Math.round((factor * us) / (100 * MILLISECOND)) * 100 * MILLISECOND);
  return variate.kind === "uniform"
    ? { uniform: { min: text(variate.min), max: text(variate.max) } }
    : text(mean(variate));
}
