/**
 * scenario/applications reads the settings of stores from the manifests. Each that is not simulated names the event after
 * which it does harm, and how many pods that event may affect without harm. A run relied on it if it had that event.
 *
 * For example, a setting does harm after a `jointRestart` of more than one pod. A run in which a site with two of the pods
 * loses power for 30 seconds has relied on it. One in which two centres reboot four minutes apart has not.
 */

import { max, sum } from "d3-array";
import type { Evidence } from "../base/evidence.ts";
import { hasTrait } from "../base/failures/failure-kinds.ts";
import type { DataPod, FailureRow, InjectedFailure } from "../base/metrics/replication.ts";
import type { Micros } from "../base/units/time.ts";
import { nameText } from "../base/words.ts";
import { ROLES } from "../cluster/applications/rules/model.ts";
import type { OutageRun } from "../outages/recovery-time.ts";
import { settingsOf } from "../scenario/applications/detect.ts";
import { loses, type SettingDoubt } from "../scenario/applications/settings/row.ts";
import { risksOfInstance, risksOfVolumes } from "../scenario/applications/settings/table.ts";
import { workloadsOf } from "../scenario/applications/workloads.ts";
import type { CompiledInput } from "../scenario/evidence/compiled-input.ts";
import { durationUs } from "../scenario/scalars.ts";
import type { ApplicationSettings } from "../scenario/schema/applications.ts";
import { storageRisks } from "../scenario/storage/product-settings.ts";
import type { DoubtReading, Simplification, Use } from "./shared/definition.ts";
import { memberLosses } from "./shared/member-losses.ts";
import { LOST_WRITES, SERVING } from "./shared/metrics.ts";
import { withRule } from "./shared/reading-changes.ts";
import { conditionsOf, failuresOf, lostPodsAt, podLossesOf, podsDuring } from "./shared/run-queries.ts";

/** `applications.rules[].risks` in the scenario reference explains the fields. */
export interface HarmfulSetting extends Evidence, SettingDoubt {
  readonly of: string;
}

export const SIMPLIFICATION: Simplification<HarmfulSetting> = {
  name: "storeSetting",
  rank: 60,
  help: {
    description:
      "Some settings of a store or its clients are read but not simulated, such as `fsync=off`, an unclean leader election or Ceph's `failureDomain`.",
    when: "The manifests have one, and the run had the event after which it does harm.",
    fact: {
      text: "A setting has a certain effect, as `acks=1`, Ceph's `min_size` and the endpoint of an Aurora instance do.",
      overriddenBy: ["applications.rules", "storage"],
    },
  },
  metrics: [...SERVING, ...LOST_WRITES],
  // A setting has no name of its own. The same one can do harm after several events, which then share their id.
  detect: (input) =>
    settingsIn(input).map((risk) => ({ id: JSON.stringify([risk.of, risk.setting, risk.effect]), ...risk })),
  reliedOn: (run, { evidence, facts: { stores } }) =>
    evidence.flatMap((risk) => {
      const { of, harms } = risk;
      const store = stores.find(({ workloads }) => workloads.includes(of));
      // A cache may lose its data, and a store that is back at its backup has lost all that it can.
      if (harms === "data" && (store?.isCache || isRestoredFromBackup(of, run))) return [];
      return hadHarmfulEvent(risk, store?.holders ?? [of], run) ? useOf(risk) : [];
    }),
  doubt: {
    rank: 100,
    reading: "Every request or write depends on the setting, if a serving rule can express it.",
    assumed: "the settings of stores that are not simulated do no harm",
    canRelieve: true,
    isEachAlone: true,
    statedIn: "applications.rules.*",
    settledByHand: "storeSetting",
    worse: ({ evidence }) => evidence.flatMap((risk) => readingOf(risk) ?? []),
  },
  fixes: ["storeSetting"],
  isCorrectable(subject, evidence, { applications = [] }) {
    // Only the rule of an application can state a correction.
    const members = applications.flatMap((application) =>
      application.members.map(({ workload }) => workload),
    );
    return evidence.some(({ of, client = of }) => client === subject && members.includes(of));
  },
  correction: "Correct that setting in the manifests.",
  // The settings are unrelated, so one cannot stand for the others.
  namedUsesMax: 3,
};

/** Collects the settings of all stores that are not simulated, although they can change a result. */
function settingsIn({
  objects,
  configuration,
  found,
  singleStores,
  model,
}: CompiledInput): Omit<HarmfulSetting, "id">[] {
  const ruled = new Set(found.all.flatMap(({ members }) => members.map(({ workload }) => workload.subject)));
  return [
    ...found.all.flatMap((application) => {
      const of = application.members.find(({ role }) => ROLES[role].canLead)?.workload.subject ?? "";
      const { settings, risks } = settingsOf(application);
      const ofVolumes = risksOfVolumes(application.members, settings, application.profile?.name);
      return [...risks, ...ofVolumes, ...cutOffLeader(settings)]
        .filter(({ setting }) => !settings.corrected?.includes(setting))
        .map((risk) => ({ of, ...risk }));
    }),
    ...workloadsOf(objects, configuration)
      .filter(({ subject }) => !ruled.has(subject))
      .flatMap((workload) => {
        const of = workload.subject;
        const needsData = singleStores.some(
          (store) => store.of === of && store.reportsData && !store.isCache,
        );
        const ofVolumes = needsData ? risksOfVolumes([{ workload, role: "member" }], {}) : [];
        return [...risksOfInstance(workload), ...ofVolumes].map((risk) => ({ of, ...risk }));
      }),
    ...storageRisks(objects, configuration, model.topology),
  ];
}

/** `unreplicatedWrites` is what a leader loses when it fails. One that is cut off goes on acknowledging such writes. */
function cutOffLeader({
  serves,
  replication,
  unreplicatedWrites = "0s",
}: ApplicationSettings): SettingDoubt[] {
  const { mode = "async", lag } = replication ?? {};
  if (durationUs(unreplicatedWrites) === 0 || (serves === "primary" && mode === "async")) return [];
  const effect = "a leader that is cut off acknowledges more of them";
  const worse = { replication: { mode: "async", ...(lag && { lag }) } } as const;
  return [{ ...loses("unreplicated writes", effect, "partition"), ...(serves === "primary" && { worse }) }];
}

function useOf({ id, of, setting, effect, harms, client }: HarmfulSetting): Use {
  return {
    id,
    of: client ?? of,
    text: `${nameText(of)} is safe with ${setting}, although ${effect}`,
    ...(harms && { metrics: harms === "data" ? LOST_WRITES : SERVING }),
  };
}

/** Returns undefined if no serving rule expresses the setting. The reading says something only about what the setting harms. */
function readingOf(risk: HarmfulSetting): DoubtReading | undefined {
  if (risk.worse === undefined) return undefined;
  const { id, of, metrics } = useOf(risk);
  const affected = risk.harms === "data" ? "writes to" : "requests to";
  return {
    id,
    of,
    ...(metrics && { metrics }),
    worse: `${affected} ${nameText(risk.of)} depend on ${risk.setting}, with which ${risk.effect}`,
    fields: withRule({ ...risk.worse, of: risk.of }),
  };
}

function isRestoredFromBackup(store: string, run: OutageRun): boolean {
  return conditionsOf(run, store, "dataLost").some(({ cause }) => cause === "sinceBackup");
}

/** `holders` are the workloads that hold the store's data. The scenario reference defines the events. */
function hadHarmfulEvent(
  { after: event, tolerates = 0 }: HarmfulSetting,
  holders: readonly string[],
  run: OutageRun,
): boolean {
  const pods = podsDuring(run, 0, null).filter(({ workload }) => holders.includes(workload));
  const losses = podLossesOf(run, holders);
  const stops = losses.filter((row) => !isPartition(row));
  const hasReturned = stops.some(({ capacity, endedUs }) => (capacity?.fullUs ?? endedUs) !== null);
  switch (event) {
    case "podLoss": {
      // Replacements without a failure count as the loss of one pod at a time.
      const lostCounts = memberLosses(run, holders).map(({ lostCount }) => lostCount);
      return Math.max(Math.min(1, replacedCount(pods)), ...lostCounts) > tolerates;
    }
    case "restart": {
      const stoppedCount = sum(stops, ({ capacity }) => capacity?.lostPods);
      return replacedCount(pods) > tolerates || (hasReturned && stoppedCount > tolerates);
    }
    case "jointRestart":
      return hasReturned && mostLostTogether(stops) > tolerates;
    case "jointLoss": {
      // A pod that is cut off is lost once another takes its place.
      const isFollowedByNewPod = ({ atUs }: FailureRow): boolean =>
        pods.some(({ readyUs }) => readyUs > atUs);
      return (
        mostLostTogether(losses.filter((row) => !isPartition(row) || isFollowedByNewPod(row))) > tolerates
      );
    }
    case "deletion":
      return mostDeleted(pods) > tolerates;
    case "partition":
      return failuresOf(run).some(isPartition);
    case "nodeLoss":
      return failuresOf(run).some(({ kind }) => kind === "power" || kind === "isolate");
    case "zoneLoss":
      return (run.facts.centreLosses ?? []).some(({ centres }) => centres.length > 0);
  }
}

/** Counts the pods that ended before another became Ready. A drain or a rollout replaces pods without any failure. */
function replacedCount(pods: readonly DataPod[]): number {
  return pods.filter(({ endedUs }) => pods.some(({ readyUs }) => readyUs > (endedUs ?? Infinity))).length;
}

function mostLostTogether(rows: readonly FailureRow[]): number {
  return max(rows, ({ atUs }) => lostPodsAt(rows, atUs)) ?? 0;
}

/**
 * Returns the most pods that had ended without a Ready replacement at one time. The pod that has just ended always counts,
 * even if a surge has made its replacement Ready before.
 */
function mostDeleted(pods: readonly DataPod[]): number {
  const endsUs = pods.flatMap(({ endedUs }) => endedUs ?? []).sort((a, b) => a - b);
  const [firstEndUs = 0] = endsUs;
  const replacementsBefore = (us: Micros): number =>
    pods.filter(({ readyUs }) => firstEndUs < readyUs && readyUs < us).length;
  const missingCounts = endsUs.map((us, index) => Math.max(1, index + 1 - replacementsBefore(us)));
  return max(missingCounts) ?? 0;
}

function isPartition({ kind }: Pick<InjectedFailure, "kind">): boolean {
  return hasTrait(kind, "partitionsNetwork");
}
