/** The form of a row in the table of store settings, and the findings that several products share. */

import { sum } from "d3-array";
import { isDeepEqual } from "../../../base/units/plain-data.ts";
import { nameText } from "../../../base/words.ts";
import { ROLES, type Role } from "../../../cluster/applications/rules/model.ts";
import type { Field } from "../../../kube/read/field.ts";
import { APPLICATION_DEFAULTS } from "../../defaults.ts";
import type { ApplicationSettings, RiskInput } from "../../schema/applications.ts";
import type { BuiltInProfile } from "../built-in-profile.ts";
import type { PartitionSettings } from "../mechanism.ts";
import { topicsIn } from "../partitions.ts";
import type { Workload } from "../workloads.ts";
import type { Connection, SettingsText } from "./reader.ts";

export interface SettingRow {
  /** Set if it also applies to a workload with this image that has no profile. */
  readonly image?: RegExp;
  readonly source: string;
  find(store: Store): Finding | readonly Finding[] | false | undefined;
}

/** A finding that is not simulated is a risk. */
export interface Finding extends SettingDoubt {
  /** It is simulated, unless the user's rule contradicts it. */
  readonly rule?: ApplicationSettings | undefined;
  /** It is simulated too, unless the scenario states `risks` or accepts `storeSetting`. `check` simulates only `topics`. */
  readonly fact?: ApplicationSettings | undefined;
  /** Set if it does harm only in some installations. It is then a stated assumption, and no risk. */
  readonly isAssumedSafe?: true;
}

export interface SettingDoubt extends RiskInput {
  /** Set if the effect is not certain, and a rule with these settings does at least as much harm. */
  readonly worse?: (ApplicationSettings & { readonly roles?: Readonly<Record<string, Role>> }) | undefined;
}

export interface Store {
  /** A user's profile with the name of a built-in one has that one's traits. */
  readonly profile?: BuiltInProfile | undefined;
  /** The settings to which the `topics` of its rule refer. */
  readonly partitionSettings: PartitionSettings;
  readonly members: readonly {
    readonly workload: Workload;
    readonly role: Role;
    readonly text: SettingsText;
  }[];
  /** The numbers of pods that hold data and that vote. */
  readonly holders: number;
  readonly voters: number;
  /** The rule as the earlier rows have left it. */
  readonly rule: ApplicationSettings;
  /** The part of it that the user wrote. */
  readonly stated: ApplicationSettings;
  /** The settings of its members and of its operator's resource. */
  readonly ofStore: SettingsText;
  /** Also those of its clients and of the Jobs that create its topics, indices or keyspaces. */
  readonly all: SettingsText;
  readonly clients: readonly Client[];
  readonly resource: Field | undefined;
  resources(group: string, kind: string): readonly Field[];
}

export interface Client {
  readonly subject: string;
  readonly text: SettingsText;
  readonly connections: readonly Connection[];
}

/** Requests fail while more than `tolerates` pods are lost. */
export function stops(setting: string, effect: string, tolerates = 0): Finding {
  return { setting, effect, harms: "requests", after: "podLoss", tolerates: Math.max(0, tolerates) };
}

/** Adds the worse reading in which all requests fail while more pods are lost than the finding tolerates. */
export function mayStop(store: Store, finding: Finding): Finding {
  return { ...finding, worse: tolerating(store, finding.tolerates ?? 0) };
}

/** Returns undefined unless a quorum decides whether the store serves, and every pod with data counts in it. */
export function tolerating({ profile, rule, stated, members }: Store, tolerates: number) {
  const hasQuorum = rule.serves !== "primary" || (rule.election ?? "members") === "members";
  const isCounted = members.every(({ role }) => ROLES[role].votes || !ROLES[role].holdsData);
  // A quorum of all pods would take the place of the masters' majority.
  const isFree = !profile?.hasShardMasters && stated.quorum === undefined;
  return hasQuorum && isCounted && isFree ? { tolerates } : undefined;
}

/** Returns the settings with which writes need this many replicas, if the store has them. */
export function waitingFor({ rule, holders }: Store, replicas: number): ApplicationSettings | undefined {
  if (rule.serves !== "primary" || replicas >= holders) return undefined;
  return { replication: { mode: "sync", replicas, promoteAsync: true } };
}

/** One client that waits for no replica is enough to lose writes. The others still wait. */
export function unreplicated({ rule, stated }: Store): ApplicationSettings | undefined {
  if (rule.serves !== "primary" && !rule.sharded) return undefined;
  if (stated.replication !== undefined && stated.unreplicatedWrites === undefined) return undefined;
  return { unreplicatedWrites: rule.replication?.lag ?? APPLICATION_DEFAULTS.lag };
}

export function loses(setting: string, effect: string, after: RiskInput["after"], tolerates = 0): Finding {
  return { setting, effect, harms: "data", after, tolerates: Math.max(0, tolerates) };
}

/** One member that keeps running has the writes that the others had not flushed. */
export function unflushed(setting: string, store: Store): Finding {
  return loses(
    setting,
    "acknowledged writes are lost if all their copies stop",
    "jointRestart",
    copiesOf(store) - 1,
  );
}

/** Returns how many pods have each write. */
export function copiesOf(store: Store): number {
  const { profile, holders, rule, partitionSettings } = store;
  const { sharded, configuration = {} } = rule;
  if (rule.topics !== undefined)
    return Math.min(...topicsIn(rule, holders, partitionSettings).map(({ factor }) => factor));
  if (profile?.copiesOf) return profile.copiesOf(store);
  const factor = Number(configuration[partitionSettings.factor]) || (sharded ? 3 : holders);
  return Math.min(holders, factor);
}

export function isAsync({ rule }: Store): boolean {
  return (rule.replication?.mode ?? "async") === "async";
}

export function asynchronous(setting: string): Finding {
  return {
    ...loses(setting, "writes do not wait for a replica", "podLoss"),
    rule: { replication: { mode: "async" } },
  };
}

export function withoutFailover(setting: string): Finding {
  const rule = {
    election: "none",
    stepDown: "never",
    failsafe: undefined,
    minReplicasToWrite: undefined,
  } as const;
  return { ...stops(setting, "no replica is promoted"), rule };
}

/** `isBarred` says whether the pods of one workload have a setting that keeps them from being promoted. */
export function barredMembers(
  setting: string,
  { members, holders }: Store,
  isBarred: (text: SettingsText) => boolean,
): Finding | undefined {
  const barredWorkloads = members.filter(
    ({ role, text }) => (role === "member" || role === "nonVoting") && isBarred(text),
  );
  const barred = sum(barredWorkloads, ({ workload }) => workload.replicas);
  if (barred === 0) return undefined;
  if (barred >= holders - 1 && members.length === 1) return withoutFailover(setting);
  const others = members.filter((member) => !barredWorkloads.includes(member)).map(({ role }) => ROLES[role]);
  // The role `replica` also takes the vote from these pods, which they keep in the real store.
  const roles = Object.fromEntries(
    barredWorkloads.map(({ workload }) => [workload.subject, "replica" as const]),
  );
  const isValid = others.some(({ canLead }) => canLead) && others.some(({ votes }) => votes);
  return { ...fewCandidates(setting, holders - barred), worse: isValid ? { roles } : undefined };
}

export function fewCandidates(setting: string, count: number): Finding {
  return stops(setting, `only ${Math.max(0, count)} of its pods can be the primary`, count - 1);
}

/** A finding about a client changes the store's rule if every client has it, or if it loses data. Otherwise it is a doubt. */
export function inClients(store: Store, find: (client: Client) => Finding | false | undefined): Finding[] {
  const { clients } = store;
  const found = clients.flatMap((client) => {
    const one = find(client);
    if (!one) return [];
    const setting = `${one.setting} in its client ${nameText(client.subject)}`;
    return { ...one, setting, ...(one.harms === "requests" && { client: client.subject }) };
  });
  const changes = found.map(({ rule, fact }) => rule ?? fact);
  if (found.length === clients.length && changes.every((one) => isDeepEqual(one, changes[0]))) return found;
  return found.map(({ rule, fact, ...risk }) => {
    if (risk.harms !== "data") return { worse: rule, ...risk };
    return { ...risk, worse: rule, fact: rule ? unreplicated(store) : fact };
  });
}

/** Returns a finding if the setting has one of these values. `pattern` also matches its other names. */
export function ifSet(
  text: SettingsText,
  [name, pattern = name.replace(/[.-]/g, "_")]: readonly [string, string?],
  words: readonly string[],
  finding: (setting: string) => Finding,
): Finding | undefined {
  const value = text.word(pattern, words);
  return value === undefined ? undefined : finding(`${name}=${value}`);
}

/** Returns a finding if a Raft group tolerates fewer lost pods than the cluster. */
export function smallerGroup(store: Store, setting: string, size: number): Finding[] {
  if (size < 1 || minorityOf(size) >= minorityOf(store.voters)) return [];
  const tolerates = minorityOf(size);
  const effect = `the loss of ${tolerates + 1} of the pods can stop it`;
  return [mayStop(store, { setting, effect, after: "podLoss", tolerates })];
}

export function staysWithPrimary(setting: string): Finding {
  return stops(setting, "that client does not follow a new primary");
}

/** For a setting that stops only some shards, or only if certain pods are lost. */
export function doubting(find: (store: Store) => Finding | false | undefined): SettingRow["find"] {
  return (store) => {
    const finding = find(store);
    return finding && mayStop(store, finding);
  };
}

/** How many members a Raft group of this size can lose. */
export function minorityOf(size: number): number {
  return Math.floor((size - 1) / 2);
}

export function nameOf(resource: Field): string {
  return `${resource.at("kind").value} ${resource.in("metadata", "name").value}`;
}

export function countAt({ value }: Field): number | undefined {
  return /^[1-9]\d?$/.test(String(value)) ? Number(value) : undefined;
}
