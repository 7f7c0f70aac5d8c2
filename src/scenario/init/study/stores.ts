/** The databases and brokers of a study: their products, their primaries and their replication. */

import { listText, nameText } from "../../../base/words.ts";
import type { ApplicationModel } from "../../../cluster/applications/rules/model.ts";
import type { Model } from "../../../cluster/model/model.ts";
import { podSpecOf } from "../../../kube/rules/workload-kinds.ts";
import { imageName } from "../../applications/data-stores.ts";
import { settingsOf } from "../../applications/detect.ts";
import { isProfileOfCache } from "../../applications/product-of-profile.ts";
import { standaloneApplication } from "../../applications/single-stores.ts";
import { unrecognised } from "../../applications/unrecognised.ts";
import { designStoreOf } from "../../designs/stores.ts";
import { ABOUT_WRITES, WRITES } from "../../invented-rates.ts";
import type { StepInput } from "../../schema/actors.ts";
import type { ApplicationSettings, ApplicationsInput } from "../../schema/applications.ts";
import type { ClusterFacts } from "../facts.ts";
import { type Contribution, combined, type Guess } from "../part.ts";
import { workloadOf } from "../parts/table.ts";
import { cellText } from "../table/cells.ts";
import { USUAL_PROFILES } from "../table/databases.ts";
import { profileColumnText } from "../table/row-kinds.ts";
import type { TableService } from "../table/table.ts";
import { itemPaths, MARK, marked } from "./placeholder.ts";
import { PLACEHOLDERS } from "./placeholder-table.ts";
import { centresOf, type Site } from "./sites.ts";

type Rule = NonNullable<ApplicationsInput["rules"]>[number];

export interface Store {
  readonly of: string;
  readonly application: ApplicationModel;
  /** The members that vote or hold data. */
  readonly replicas: number;
  /** It is undefined if the store has no primary, or no replica. */
  readonly replication: ApplicationSettings["replication"];
  readonly isModeGuessed?: boolean;
  readonly isCache: boolean;
  /** False for a database with one pod that declares no storage. With a backup, a move would lose its data. */
  readonly mayHaveBackup: boolean;
}

export const LAG = "2s";

export const COPY = { size: "10GB", copyRate: "1Gbit/s" };
export const BACKUP = { every: "1h", restore: "30m" };

/**
 * Gives a profile to each replicated StatefulSet that only has a product's name. Without one, any of its pods would be
 * enough, and it would survive every disaster.
 */
export function guessedRules({ applications }: ClusterFacts, stated: readonly Rule[]): Rule[] {
  const { workloads, all, profiles } = applications;
  return unrecognised(workloads, all).flatMap(({ subject, isStateful, replicas, object }) => {
    if (!isStateful || replicas < 2 || stated.some(({ of }) => [of].flat().includes(subject))) return [];
    const names = [imageName(podSpecOf(object)?.containers[0]?.image ?? ""), object.metadata.name];
    const [profile] = names.flatMap(
      (name) => USUAL_PROFILES.get(name) ?? profiles.find((one) => one.name === name)?.name ?? [],
    );
    return profile === undefined ? [] : { of: subject, profile };
  });
}

/** A row without a profile is a Deployment, which survives every disaster. The likeliest stores come first. */
export function statelessRows({ table = [] }: ClusterFacts): string[] {
  const rows = table
    .filter(({ mayBeStore, dataSign }) => mayBeStore && !dataSign)
    .sort((a, b) => b.storeSigns - a.storeSigns);
  const names = rows.map(({ name }) => name);
  if (names.length === 0) return [];
  return [
    `the study treats ${listText(names, Infinity)} as stateless, without an RPO; in ${profileColumnText(rows)}, write "database", a product or "stateless"`,
  ];
}

/** Says which stateless rows the table itself describes as holding data. They prevent a PASS. */
export function rowsWithData(table: readonly TableService[]): Guess[] {
  const cells = table.flatMap(({ name, dataSign }) => (dataSign ? cellText(dataSign, name) : []));
  if (cells.length === 0) return [];
  return [
    {
      text: `the study treats ${cells.length === 1 ? "a row" : `${cells.length} rows`} as stateless, without an RPO, despite ${listText(cells)}`,
      advice: `the study cannot pass until you write "database", a product or "stateless" in ${profileColumnText(table)}, and run init again`,
      field: "workload.manifests",
      unexplained: true,
    },
  ];
}

export function studyStores(model: Model, facts: ClusterFacts, sites: readonly Site[]): Store[] {
  const singles = (model.singleStores ?? []).map(
    (one): Store => ({
      of: one.of,
      application: standaloneApplication(one, model.objects),
      replicas: 1,
      replication: undefined,
      isCache: one.isCache === true,
      mayHaveBackup: one.storage !== "none",
    }),
  );
  const replicated = (model.applications ?? []).map((application) => {
    const { profile, serves, isAsyncOnly } = application;
    const { of, replicas } = designStoreOf(application, model);
    const found = facts.applications.found.find((one) =>
      one.members.some(({ workload }) => workload.subject === of),
    );
    const stated = found && settingsOf(found).settings.replication;
    // Real manifests show the mode, also by saying nothing. A table's row or a guessed profile does not.
    const isUnknown = found === undefined || facts.table?.some(({ key }) => of === `statefulset/${key}`);
    const isMajority = application.replication.confirmations === "majority";
    const isModeGuessed = isUnknown === true && !isAsyncOnly && !isMajority && stated?.mode === undefined;
    const mode = isModeGuessed ? usualMode(replicas, sites) : "async";
    const usual = { mode: isMajority ? "majority" : mode, lag: LAG } as const;
    const replication = serves === "primary" && replicas > 1 ? { ...usual, ...stated } : undefined;
    const isCache = profile !== undefined && isProfileOfCache(profile);
    return {
      of,
      application,
      replicas,
      replication,
      isModeGuessed,
      isCache,
      mayHaveBackup: true,
    };
  });
  return [...replicated, ...singles];
}

/** Writes wait only for a replica in the same site, and block only if a spare one survives the loss of a centre. */
function usualMode(replicas: number, sites: readonly Site[]): "async" | "semiSync" | "sync" {
  if (sites.length > 1 && sites[0]?.centres.length === 1) return "async";
  return replicas > 2 && centresOf(sites).length !== 2 ? "sync" : "semiSync";
}

/** Adds each store's settings to its rule among `stated`, or gives it one. */
export function storeRules(
  stores: readonly Store[],
  stated: readonly Rule[],
  sites: readonly Site[],
): Contribution {
  const rules = [...stated];
  for (const { of, replication } of stores) {
    if (replication === undefined) continue;
    const index = rules.findIndex((rule) => [rule.of].flat().includes(of));
    const primaryIn = [...(sites[0]?.centres ?? [])];
    rules[index < 0 ? rules.length : index] = { of, ...rules[index], primaryIn, replication };
  }
  if (rules.length === 0) return {};
  return combined([
    {
      spec: { applications: { rules } },
      assumptions: stores.some(({ replication }) => replication)
        ? [{ text: "the primaries run in the main site", field: "applications.rules[].primaryIn" }]
        : [],
      comments: {
        "applications.rules":
          "check each product and mode: async, sync (the nearest replica confirms) or semiSync (sync with a timeout)",
      },
    },
    ...stores.flatMap(({ of, replication, isModeGuessed }) =>
      isModeGuessed && replication?.mode
        ? marked(
            itemPaths("applications.rules", rules, (rule) => rule.of === of),
            PLACEHOLDERS.mode,
            {
              asks: "the mode",
              text: `${replication.mode} replication of ${nameText(of)}`,
              field: `applications.rules[${of}].replication.mode`,
              value: replication.mode,
            },
          )
        : [],
    ),
    marked(
      itemPaths("applications.rules", rules, ({ replication }) => replication?.lag === LAG),
      PLACEHOLDERS.lag,
      {
        asks: `the mode, and ${PLACEHOLDERS.lag.help}`,
        text: `a replication lag of ${LAG}`,
        value: LAG,
        key: "replication.lag",
        anchor: "lag",
      },
    ),
  ]);
}

/** Adds the guessed profiles of a table's rows to the marks of the result of {@link storeRules}. */
export function profileMarks(
  { spec, comments = {} }: Contribution,
  table: readonly TableService[],
): Contribution {
  const guessed = table.filter(({ guessedFrom }) => guessedFrom !== undefined).map(workloadOf);
  const lines = itemPaths("applications.rules", spec?.applications?.rules ?? [], ({ of }) =>
    guessed.includes(String(of)),
  );
  const commentOf = (line: string): string =>
    [`${MARK}the profile, which is guessed`, comments[line]?.replace(MARK, "")].filter(Boolean).join("; ");
  return { comments: Object.fromEntries(lines.map((line) => [line, commentOf(line)])) };
}

/** Lost writes are measured only for a store with a primary or a leader. */
export function hasWriteLog({ application }: Store): boolean {
  return application.serves !== "quorum";
}

/** A store gets a backup if one of the runbooks' `steps` restores it, and a size if one rebuilds it. */
export function storeData(stores: readonly Store[], steps: readonly StepInput[]): Contribution {
  if (stores.length === 0) {
    const text = "a workload without a profile replicates no data";
    return { assumptions: [{ text, field: "applications", decidesResult: true }] };
  }
  const data = stores.filter(hasWriteLog).map(({ of, isCache }) => {
    const location = steps.find(({ restoreData }) => restoreData?.of === of)?.restoreData?.in;
    return {
      of,
      writes: WRITES,
      ...(isCache && { cache: true }),
      ...(steps.some(({ rebuildReplica }) => rebuildReplica?.of === of) && COPY),
      ...(location && { backup: { ...BACKUP, in: location } }),
    };
  });
  const caches = stores.filter(({ isCache }) => isCache).map(({ of }) => nameText(of));
  return combined([
    {
      spec: data.length === 0 ? {} : { data },
      comments: {
        data: "the rates give the number of lost writes; a cache is exempt from the RPO",
        ...Object.fromEntries(itemPaths("data", data).map((line) => [line, `${MARK}the writes`])),
      },
      assumptions: [
        ...(caches.length === 0 ? [] : [`${listText(caches)} may lose data, as a cache`]),
        ...(data.length === 0 ? [] : [ABOUT_WRITES]),
      ].map((text) => ({ text, field: "data" })),
    },
    copyMarks(itemPaths("data", data, ({ size }) => size)),
    backupMarks(itemPaths("data", data, ({ backup }) => backup)),
  ]);
}

export function copyMarks(withSize: readonly string[]): Contribution {
  return combined([
    marked(withSize, PLACEHOLDERS.copyRate, {
      text: `data is copied at ${COPY.copyRate}`,
      value: COPY.copyRate,
    }),
    marked(withSize, PLACEHOLDERS.size, {
      asks: `${PLACEHOLDERS.size.help}, and how fast it is copied`,
      text: `${COPY.size} of data in each member`,
      value: COPY.size,
    }),
  ]);
}

export function backupMarks(withBackup: readonly string[]): Contribution {
  return combined([
    marked(withBackup, PLACEHOLDERS.backupInterval, {
      text: `a backup every ${BACKUP.every}`,
      value: BACKUP.every,
    }),
    marked(withBackup, PLACEHOLDERS.restore, {
      asks: "the size, the backup's interval, and the time to restore it",
      text: `${BACKUP.restore} to restore a backup`,
      value: BACKUP.restore,
    }),
  ]);
}
