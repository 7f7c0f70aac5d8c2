/** Why a store has lost acknowledged writes, and the remedies. Unlike those of the other entries, their texts are sentences. */

import { hasTrait } from "../../base/failures/failure-kinds.ts";
import { CAUSES, type ConditionRow } from "../../base/metrics/conditions.ts";
import type { DamageFacts } from "../../base/metrics/damage-facts.ts";
import { parseSubject } from "../../base/metrics/subject.ts";
import { durationText } from "../../base/units/duration-text.ts";
import { capitalised, listText, nameText } from "../../base/words.ts";
import type { DataStorage } from "../../cluster/applications/rules/model.ts";
import type { DiagnosedRun } from "../../outages/diagnosis/types.ts";
import type { StoreTraits, SyncStore } from "../../outages/store-traits.ts";
import { damageLossRemedies, worstDamage } from "./damage.ts";
import { adviceOfAllProducts, productAdvice, productExamples } from "./products.ts";
import { quorumAdvice } from "./quorum.ts";
import { fix, notSimulated, type Remedies, textOf, worded } from "./remedy.ts";

type Loss = [sentence: string, remedies: Remedies];

const STANDBY_REMEDIES = {
  off: fix(
    "syncStandby",
    "Set `acrossClusters.mode: sync`, if the product can wait for another cluster. Writes then stop while no standby is reached.",
  ),
  on: notSimulated(
    "Only the nearest standby cluster confirms a write, and none does once it is fenced or the replication is relaxed. Keep it outside this failure.",
    "a scenario cannot choose which standby cluster confirms a write",
  ),
  placed: fix(
    "shorterLag",
    "Lower `standby.lag`. To lose no writes, choose a product that replicates synchronously to that location.",
  ),
  archive: notSimulated(
    "It only reads the WAL archive. Give its source in `externalClusters` `connectionParameters`, so that it streams, or lower the primary's `archive_timeout`.",
    "the manifests show neither the address of the primary nor its credentials",
  ),
  impossible: fix(
    "shorterLag",
    "It cannot wait for a standby cluster. Reduce the lag between the clusters (`acrossClusters.lag`).",
  ),
};

/** Why a store with one pod has lost its data. */
const SOLE_COPY_LOSSES: Readonly<Record<DataStorage, string>> = {
  pod: "has only an emptyDir, so its data is deleted with its only pod",
  hostPath: "keeps its data in a hostPath, which stays on the node of its only pod",
  none: "has one pod and no persistent volume",
  volume: "has one pod, whose volume is on the node or in the zone that failed",
};

const CLAIM = "Keep the data on a PersistentVolumeClaim";

/** A workload has the RPO of its storage, unless it lost more by itself. */
export function storeThatLost(
  owner: string,
  { storage }: Pick<StoreTraits, "storage">,
  rpoOf: (of: string) => number | undefined,
): string {
  return (
    storage?.find(({ of, workloads }) => workloads.includes(owner) && rpoOf(of) === rpoOf(owner))?.of ?? owner
  );
}

/** `isTotal` is true if no copy was left. */
export function lossOf(of: string, isTotal: boolean, run: DiagnosedRun, stores: StoreTraits): Loss {
  const { conditions = [], causes = [] } = run;
  const name = nameText(of);
  const rows = conditions.filter((one) => one.of === of);
  const storageClasses = (stores.storage ?? []).filter(({ workloads }) => workloads.includes(of));
  for (const store of [of, ...storageClasses.map((storageClass) => storageClass.of)]) {
    const damage = worstDamage(store, conditions);
    if (damage !== undefined) return damagedData(store, damage);
  }
  const { storage, hasOneCopy } = stores.dataStorages?.find((one) => one.of === of) ?? {};
  const isRestored = rows.some(({ cause }) => cause === "sinceBackup");
  const backup = isRestored ? fix("backupInterval") : [];
  if (storage && hasOneCopy && (isTotal || isRestored))
    return [
      `${name} ${SOLE_COPY_LOSSES[storage]}${isTotal ? "" : "; only its backup was left"}.`,
      worded(
        `${storage === "volume" ? "Keep" : `${CLAIM}, and`} a replica where this failure does not reach.`,
        [
          storage === "volume" ? adviceOfAllProducts((product) => product.moreVolumeCopies) : fix("claim"),
          fix("replicas"),
          fix("replicatedStore"),
          fix("spanningStorage"),
          isTotal ? [fix("backupPlace"), fix("backupAndRestore")] : backup,
        ],
      ),
    ];
  if (isTotal && storage === "pod")
    return [`Every pod of ${name} was lost, and its emptyDir with it.`, fix("claim", `${CLAIM}.`)];
  if (isTotal)
    return [
      `Every copy of ${name} failed.`,
      worded("Keep a copy where this failure does not reach.", [otherPlaces(of), fix("backupPlace")]),
    ];
  const keepQuorum = worded(`${capitalised(quorumAdvice(of, causes))}.`, otherPlaces(of));
  if (parseSubject(of).kind === "etcd") {
    const old = conditions.find((one) => one.of === "etcd" && one.condition === "twoWriters");
    return old === undefined
      ? ["The members or the backup that were left did not have the last writes.", keepQuorum]
      : [
          `The old members of etcd in ${old.detail} had a quorum of their own.`,
          fix("runbookStep", "Fence them before the recovery (fence with of: etcd)."),
        ];
  }
  return (
    twoWriters(of, conditions, stores) ??
    withLateFence(missingWrites(of, rows, stores, keepQuorum), rows, run)
  );
}

/** A primary that is only cut off writes until it is fenced, and a shorter lag saves none of those writes. */
function withLateFence([sentence, remedies]: Loss, rows: readonly ConditionRow[], run: DiagnosedRun): Loss {
  const lastWriteUs = rows.find(({ condition }) => condition === "dataLost")?.fromUs;
  const fence = rows.find(
    ({ condition, detail, fromUs }) =>
      condition === "intervention" && detail === "fence" && fromUs === lastWriteUs,
  );
  if (fence === undefined) return [sentence, remedies];
  const cut = run.failures?.find(
    ({ kind, atUs, endedUs }) =>
      hasTrait(kind, "partitionsNetwork") && atUs < fence.fromUs && (endedUs ?? Infinity) > fence.fromUs,
  );
  if (cut === undefined) return [sentence, remedies];
  return [
    `${sentence} It kept writing for ${durationText(fence.fromUs - cut.atUs)} after the failure began, until it was fenced.`,
    worded(`Fence it sooner. ${textOf(remedies)}`, remedies),
  ];
}

function damagedData(of: string, damage: DamageFacts): Loss {
  const remedies = damageLossRemedies(of, damage);
  const sentence = damage.copy
    ? `The lost writes were newer than the newest copy of ${nameText(of)} without the damage.`
    : `${nameText(of)} had no copy without the damage, because ${CAUSES[damage.cause]}.`;
  return [sentence, worded(`${capitalised(textOf(remedies))}.`, remedies)];
}

function otherPlaces(of: string): Remedies {
  const { kind } = parseSubject(of);
  if (kind === "etcd") return fix("etcdLayout");
  return kind === "external" || kind === "storageclass"
    ? [fix("placedReplicas"), fix("standby")]
    : [fix("spread"), fix("members"), fix("replicatedStore")];
}

function twoWriters(of: string, conditions: readonly ConditionRow[], stores: StoreTraits): Loss | undefined {
  const name = nameText(of);
  const rows = conditions.filter((one) => one.of === of);
  const shutdown = rows.find(({ facts }) => facts?.isSmartShutdown);
  if (shutdown !== undefined) {
    const sentence = `The isolated primary of ${name} in ${shutdown.detail} let its open sessions write while it shut down.`;
    const settings = productAdvice(shutdown.facts ?? {}, (product) => product.fastShutdown);
    const advice = [...settings, "To lose no writes, replicate synchronously."].join(" ");
    return (
      byAsyncSetting(of, sentence, stores) ?? [
        sentence,
        worded(advice, [fix("smartShutdown"), fix("syncReplication")]),
      ]
    );
  }
  const rival = rows.find(({ condition }) => condition === "twoWriters");
  if (rival === undefined) return undefined;
  const sentence = `The old members of ${name} in ${rival.detail} could still accept writes.`;
  if (
    rows.some(({ condition, fromUs }) => condition === "intervention" && fromUs <= rival.fromUs) ||
    conditions.some((one) => one.of === "etcd" && one.condition === "twoWriters")
  )
    return [
      sentence,
      fix("runbookStep", `Fence the old members of ${name} before anything takes their place.`),
    ];
  if (stores.standbyStores?.some((one) => one.of === of))
    return [
      sentence,
      fix(
        "runbookStep",
        "Fence the former primary cluster before a standby takes over, which `promoteAfter` does not do.",
      ),
    ];
  const sync = stores.syncStores?.find((one) => one.of === of);
  if (sync !== undefined) return [sentence, syncRemedy(sync)];
  const bySetting = byAsyncSetting(of, sentence, stores);
  if (bySetting !== undefined) return bySetting;
  const isAsyncOnly = stores.asyncOnlyStores?.includes(of);
  return [
    sentence,
    fix(
      isAsyncOnly ? "minReplicasToWrite" : "syncReplication",
      `Make a primary that is cut off refuse writes, by ${isAsyncOnly ? "" : "synchronous replication or "}a setting such as ${productExamples("stepDownSetting")}.`,
    ),
  ];
}

/** The copy or the backup that took over was behind. `rows` are the store's own. */
function missingWrites(
  of: string,
  rows: readonly ConditionRow[],
  stores: StoreTraits,
  keepQuorum: Remedies,
): Loss {
  const name = nameText(of);
  const row = rows.find(({ condition }) => condition === "dataLost");
  if (row?.cause === "sinceBackup")
    return [
      `The lost writes were newer than the last backup of ${name}.`,
      worded("Back up more often, or keep a replica that survives.", [
        fix("backupInterval"),
        otherPlaces(of),
      ]),
    ];
  if (rows.some(({ cause, detail }) => cause === "writesOutrunLink" && detail === row?.detail))
    return [
      `The copy of ${name} in ${row?.detail} kept falling behind, because the writes need more bandwidth than its path has.`,
      fix("moreBandwidth", "Add bandwidth, or write less."),
    ];
  const copy = row?.cause === null && row.detail !== "" ? `its copy in ${row.detail}` : "its copies";
  const sentence = `The primary of ${name} acknowledged writes that ${copy} did not have yet.`;
  const standby = stores.standbyStores?.find((one) => one.of === of);
  const sync = stores.syncStores?.find((one) => one.of === of);
  if (standby?.centres.includes(row?.detail ?? "")) return [sentence, STANDBY_REMEDIES[standby.sync]];
  // Without a rate of writes, no row names the copy. Replicas that confirm writes do not lag as a standby does.
  if (row === undefined && sync && standby?.sync === "placed") return [sentence, STANDBY_REMEDIES.placed];
  const bySetting = byAsyncSetting(of, sentence, stores);
  if (bySetting !== undefined) return bySetting;
  if (stores.storesWithAsyncClients?.includes(of))
    return [
      `A leader of ${name} acknowledged writes that no replica had yet.`,
      fix(
        "confirmedWrites",
        `Make every client wait for a replica, as with ${productExamples("confirmedWritesSetting")}.`,
      ),
    ];
  if (stores.asyncOnlyStores?.includes(of) && sync === undefined)
    return [
      sentence,
      notSimulated(
        "It has no synchronous replication. Keep such writes in another store, or mark it with cache: true.",
        "what an application writes, and whether it may lose that, is part of the question",
      ),
    ];
  if (stores.quorumStores?.includes(of))
    return [`${sentence} Only a quorum confirms each write.`, keepQuorum];
  if (sync !== undefined) return [`${sentence}${partlySyncText(sync)}`, syncRemedy(sync)];
  return [
    sentence,
    // A store also counts as asynchronous if none of its clients waits, as is the default of MongoDB with an arbiter.
    worded(
      "Replicate synchronously to a copy that survives this failure. Writes can then stop while too few copies are left.",
      [fix("confirmedWrites"), fix("syncReplication"), fix("dataMember")],
    ),
  ];
}

/** Adds the setting that defeats the store's synchronous replication to the `sentence` about the loss, if there is one. */
function byAsyncSetting(of: string, sentence: string, { asyncSettings }: StoreTraits): Loss | undefined {
  const { settings } = asyncSettings?.find((one) => one.of === of) ?? {};
  if (settings === undefined) return undefined;
  const names = listText(settings);
  return [
    `${sentence} With ${names}, writes do not wait for a replica.`,
    worded(`Change ${names}, so that writes wait for a replica. They can then stop while too few are left.`, [
      fix("confirmedWrites"),
      fix("syncReplication"),
      fix("storeSetting"),
    ]),
  ];
}

/** A reader who has chosen synchronous replication expects it of every replica. */
function partlySyncText({ waitsForAll, replicas }: SyncStore): string {
  if (waitsForAll) return "";
  const nearest = replicas === 1 ? "replica is" : `${replicas} replicas are`;
  return ` Only the nearest ${nearest} synchronous, and any other can be behind.`;
}

/** For a store that lost writes although it replicates synchronously. */
function syncRemedy({ mode, waitsForAll, isFixed }: SyncStore): Remedies {
  if (isFixed)
    return fix(
      "moreStorageZones",
      "Keep a copy in one more zone, because this storage continues without a lost replica.",
    );
  if (mode === "sync" && waitsForAll)
    return fix(
      "strictReplication",
      "Do not relax the replication, and promote only a copy that has caught up.",
    );
  const more =
    "Raise replication.replicas until a copy that survives confirms each write; the nearest replicas confirm first.";
  const strict = "Use mode sync, which stops writes while too few replicas are left.";
  return fix("syncReplication", mode === "sync" ? more : waitsForAll ? strict : `${more} ${strict}`);
}
