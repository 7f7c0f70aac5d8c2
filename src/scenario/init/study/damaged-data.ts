/**
 * Writes a study's question about damaged data: a wrong DELETE in each store, and ransomware in all of them. Every replica
 * copies the damage, so the runbooks and the objectives of the study do not apply, and the file has its own.
 *
 * For example, Patroni with a synchronous replica gets a backup, and a runbook that restores it, lets the primary write
 * alone, rebuilds the replicas, and makes the replication synchronous again.
 */
import { listText, nameText } from "../../../base/words.ts";
import type { ApplicationModel } from "../../../cluster/applications/rules/model.ts";
import { ruleOf } from "../../../cluster/applications/rules/places.ts";
import { evenSpread } from "../../../cluster/applications/rules/quorum.ts";
import { canPerform } from "../../../cluster/applications/rules/recovery-steps.ts";
import { designStoreOf } from "../../designs/stores.ts";
import type { ActorInput, StepInput } from "../../schema/actors.ts";
import type { FailureInput } from "../../schema/failures.ts";
import { type Contribution, combined } from "../part.ts";
import { TIMES } from "./actors.ts";
import type { Alternative, Study } from "./alternatives.ts";
import { copiesFor, isDelayedReplica } from "./copies.ts";
import { itemPaths, marked, onOneLine, REPLACE_LIST } from "./placeholder.ts";
import { PLACEHOLDERS, RANSOMWARE } from "./placeholder-table.ts";
import { centresOf, homeOf, type Site } from "./sites.ts";

export const DAMAGED_DATA = {
  name: "damaged-data",
  question: "after a wrong DELETE or ransomware, when are we back, and what is lost?",
} as const;

/** It leaves time to restore several TB, and to copy them to the replicas. */
const HORIZON = "1d";
const NOTICE = "15m";
const BOUNDS = { rto: "6h", rpo: "2h" } as const;
const RELAXING_STEPS = ["relaxReplication", "rebuildReplica", "restoreReplication"] as const;
const WITHOUT_RELAXING =
  "without the steps from here on, writes wait until a replica has copied the restored data";

export function damagedData(study: Study, at: string): Alternative[] {
  const stores = storesWithData(study);
  const restorable = stores.filter((store) => canPerform(store, "restoreData"));
  // A store that never recovers would hide the answer for the others.
  const damaged = restorable.length > 0 ? restorable : stores;
  if (damaged.length === 0) return [];
  const failures = failuresOf(damaged, at);
  const under = failures.flatMap(({ name }) => name ?? []);
  const runbooks = restorable.map((store) => runbookOf(store, damaged, study));
  const { data, notes } = copiesFor(
    runbooks.flatMap((runbook) => runbook.do),
    study,
  );
  const patch = {
    ...(data.length > 0 && { data }),
    actors: [REPLACE_LIST, ...runbooks],
    failures: [REPLACE_LIST, ...failures],
    objectives: [
      REPLACE_LIST,
      ...Object.entries(BOUNDS).map(([metric, atMost]) => ({
        metric,
        of: "*",
        atMost,
        over: "worst",
        under,
      })),
    ],
  };
  const linesOf = (list: "actors" | "failures"): string[] => itemPaths<unknown>(list, patch[list]).slice(1);
  const parts = [
    { spec: { horizon: HORIZON }, comments: { horizon: "raise it if a restore takes longer" } },
    notes,
    runbookMarks(linesOf("actors")),
    {
      comments: Object.fromEntries(
        runbooks.flatMap((runbook, index) =>
          runbook.do.length > 1 ? [[`actors[${index + 1}].do[1]`, WITHOUT_RELAXING]] : [],
        ),
      ),
    },
    marked(linesOf("failures"), PLACEHOLDERS.notice, {
      text: `damaged data is noticed after ${NOTICE}`,
      value: NOTICE,
      key: "unnoticedFor",
      anchor: "notice",
    }),
    marked(linesOf("failures").slice(-1), PLACEHOLDERS.attack, {
      text: "ransomware also destroys unprotected backups",
      value: true,
    }),
    onOneLine(...linesOf("failures")),
    marked(["objectives[1]"], PLACEHOLDERS.damageRto, {
      text: `an RTO objective of ${BOUNDS.rto} for damaged data`,
      value: BOUNDS.rto,
    }),
    marked(["objectives[2]"], PLACEHOLDERS.damageRpo, {
      text: `an RPO objective of ${BOUNDS.rpo} for damaged data`,
      value: BOUNDS.rpo,
    }),
    withoutProcedure(
      stores.filter((store) => !restorable.includes(store)),
      restorable.length === 0,
    ),
  ];
  const { name, question } = DAMAGED_DATA;
  return [{ name, subject: "damaged data", remark: `Question: ${question}`, parts, patch }];
}

/** An external service without a preset may not be a database. */
function storesWithData({ stores, model, facts }: Study): ApplicationModel[] {
  const { placedStores = [], external = [] } = model;
  const managed = placedStores.filter(({ name }) => external.some(({ of, preset }) => of === name && preset));
  return [
    ...stores.flatMap(({ of, isCache, application }) =>
      isCache || isDelayedReplica(of, facts) ? [] : application,
    ),
    ...managed.map(ruleOf),
  ];
}

function failuresOf(stores: readonly ApplicationModel[], at: string): FailureInput[] {
  const failure = (name: string, scope: FailureInput["scope"]): FailureInput => ({
    name,
    kind: "dataDamage",
    scope,
    at,
    unnoticedFor: NOTICE,
    separateRuns: true,
  });
  const scopes = stores.map(({ name }) => ({ data: name }));
  const [only] = scopes.length === 1 ? scopes : [];
  return [
    ...stores.map((store) => failure(`wrong-delete${suffixOf(store, stores)}`, { data: store.name })),
    { ...failure(RANSOMWARE, only ?? { all: scopes }), destroysBackups: true },
  ];
}

/** Tells the failures and the runbooks of several stores apart. */
function suffixOf({ name }: ApplicationModel, stores: readonly ApplicationModel[]): string {
  if (stores.length === 1) return "";
  const last = name.slice(name.lastIndexOf("/") + 1);
  const isUnique = stores.filter((store) => store.name.endsWith(`/${last}`)).length === 1;
  return `-${isUnique ? last : name.replaceAll("/", ".")}`;
}

function runbookOf(store: ApplicationModel, stores: readonly ApplicationModel[], study: Study): ActorInput {
  return {
    name: `restore${suffixOf(store, stores)}`,
    when: { dataDamaged: { of: store.name } },
    after: TIMES.decide,
    do: stepsOf(store, study),
  };
}

/** The replicas copy the restored data by themselves. `rebuildReplica` only waits for that. */
function stepsOf(store: ApplicationModel, study: Study): StepInput[] {
  const of = store.name;
  const restore = { restoreData: { of, in: homeOf(study.sites).name } };
  const rebuilds = confirmingSites(store, study).map((site) => ({ rebuildReplica: { of, in: site } }));
  const mayRelax = RELAXING_STEPS.every((step) => canPerform(store, step));
  return rebuilds.length > 0 && mayRelax
    ? [restore, { relaxReplication: { of } }, ...rebuilds, { restoreReplication: { of } }]
    : [restore];
}

/**
 * Returns the first sites that together have enough members to confirm a write, if writes wait for that without a timeout.
 * It returns none if one of them may have no member, because the step there would be refused.
 */
function confirmingSites(store: ApplicationModel, { model, sites }: Study): string[] {
  const { confirmations, timeoutUs } = store.replication;
  if (store.serves !== "primary" || store.isPlaced || timeoutUs < Infinity) return [];
  if (confirmations === "majority" || confirmations === 0) return [];
  const { replicas } = designStoreOf(store, model);
  const fewestIn = (some: readonly Site[]): number =>
    evenSpread(replicas, centresOf(some).length, centresOf(sites).length)[0];
  const last = sites.findIndex((_, index) => fewestIn(sites.slice(0, index + 1)) > confirmations);
  const needed = sites.slice(0, last + 1);
  return needed.every((site) => fewestIn([site]) > 0) ? needed.map(({ name }) => name) : [];
}

function runbookMarks(lines: readonly string[]): Contribution {
  const areSeveral = lines.length > 1;
  return combined([
    onOneLine(...lines.map((line) => `${line}.when`)),
    marked(
      lines.map((line) => `${line}.after`),
      PLACEHOLDERS.decideOnRestore,
      {
        text: `${TIMES.decide} to decide`,
        value: TIMES.decide,
        ...(areSeveral && { anchor: "decide" }),
      },
    ),
    {
      assumptions: areSeveral
        ? [{ text: "after ransomware, all stores are restored at the same time", field: "actors" }]
        : [],
    },
  ]);
}

function withoutProcedure(stores: readonly ApplicationModel[], areDamaged: boolean): Contribution {
  if (stores.length === 0) return {};
  const names = listText(stores.map(({ name }) => nameText(name)));
  const text = `${areDamaged ? "nothing restores" : "no damage reaches"} ${names}, for which Seatrial knows no documented restore`;
  return {
    assumptions: [{ text, field: "failures", decidesResult: true }],
    comments: {
      failures: `${text}; if you have rehearsed one, add ${areDamaged ? "" : "the failure, "}a backup and a step restoreData`,
    },
  };
}
