/**
 * The settings with which a store is less available or less durable than its profile assumes. A row changes the serving
 * rule if the effect is certain and the model has the mechanism. Otherwise it gives a risk, which qualifies the runs that
 * it could change, with its worse reading if a rule can express that.
 */

import { sum } from "d3-array";
import { present } from "../../../base/assert.ts";
import { isDeepEqual } from "../../../base/units/plain-data.ts";
import { ROLES } from "../../../cluster/applications/rules/model.ts";
import type { Service } from "../../../kube/api/services.ts";
import { subjectOf } from "../../../kube/rules/workload-kinds.ts";
import type { Facts } from "../../evidence/facts.ts";
import type { ApplicationSettings, RiskInput } from "../../schema/applications.ts";
import type { BuiltInProfile } from "../built-in-profile.ts";
import type { PartitionSettings } from "../mechanism.ts";
import { BUILT_IN_PROFILES, builtInProfile } from "../registry.ts";
import type { Workload } from "../workloads.ts";
import { COMMON_ROWS } from "./common.ts";
import { orderedStartRow } from "./ordered-start.ts";
import { SettingsText } from "./reader.ts";
import type { Finding, SettingDoubt, SettingRow, Store } from "./row.ts";
import { VOLUME_ROWS } from "./volumes.ts";

type Members = readonly Pick<Store["members"][number], "workload" | "role">[];

export interface AppliedSettings {
  readonly settings: ApplicationSettings;
  /** The findings that have changed the rule, each with the setting of a rule that overrides it. */
  readonly simulated: readonly (RiskInput & { readonly overriddenBy: string })[];
  /** The findings that are taken to do no harm. */
  readonly assumedSafe: readonly RiskInput[];
  /** The `risks` of these settings, with their worse readings. */
  readonly risks: readonly SettingDoubt[];
}

/** `stated` is the part of `rule` that the user wrote. No row changes it. */
export function withStoreSettings(
  profile: string,
  members: Members,
  rule: ApplicationSettings,
  stated: ApplicationSettings,
  facts: Facts | undefined,
): AppliedSettings {
  const { settingRows = [], peerProbe } = builtInProfile(profile) ?? {};
  const rows = [...settingRows, ...COMMON_ROWS, ...(peerProbe ? [orderedStartRow(peerProbe)] : [])];
  return applied(rows, members, rule, stated, profile, facts);
}

/** For an application whose whole rule the user wrote. */
export function withRisks(members: Members, rule: ApplicationSettings): AppliedSettings {
  return applied(rule.serves === "any" ? [] : rowsForImages(members), members, rule, rule);
}

/** These are no part of the rule, because a reduced copy of the manifests keeps its volumes. */
export function risksOfVolumes(
  members: Members,
  rule: ApplicationSettings,
  profile?: string,
): readonly RiskInput[] {
  if (rule.serves === "any") return [];
  return applied(VOLUME_ROWS, members, { ...rule, risks: [] }, {}, profile).risks;
}

/** For a workload that belongs to no application. */
export function risksOfInstance(workload: Workload): readonly RiskInput[] {
  const members = [{ workload, role: "member" }] as const;
  return applied(rowsForImages(members), members, {}, {}).risks;
}

function rowsForImages(members: Members): SettingRow[] {
  const rows = new Set(BUILT_IN_PROFILES.flatMap(({ settingRows = [] }) => settingRows));
  return [...rows].filter(({ image }) =>
    members.some(({ workload }) => image?.test(workload.images[0] ?? "")),
  );
}

function applied(
  rows: readonly SettingRow[],
  members: Members,
  base: ApplicationSettings,
  stated: ApplicationSettings,
  profileName?: string,
  facts?: Facts,
): AppliedSettings {
  let settings = base;
  const store = rows.length === 0 ? undefined : storeOf(members, base);
  const given = base.risks ?? [];
  if (store === undefined) return { settings, simulated: [], assumedSafe: [], risks: given };
  const profile = builtInProfile(profileName);
  const partitionSettings = partitionSettingsOf(profile);
  const simulated: AppliedSettings["simulated"][number][] = [];
  const assumedSafe: RiskInput[] = [];
  const risks: SettingDoubt[] = [...given];
  for (const row of rows) {
    for (const finding of [
      row.find({ ...store, profile, partitionSettings, stated, rule: settings }) || [],
    ].flat()) {
      const { rule, fact, worse: _, isAssumedSafe, ...risk } = finding;
      if (base.corrected?.includes(risk.setting)) continue;
      if (isAssumedSafe) {
        assumedSafe.push(risk);
        continue;
      }
      // `check` simulates the KafkaTopics, so it judges the internal topics alike.
      const hasFact = fact !== undefined && (facts !== undefined || fact.topics !== undefined);
      if (hasFact && keysOf(fact).every((key) => stated[key] !== undefined)) continue;
      const isFact = hasFact && stated.risks === undefined && facts?.use("storeSetting") !== false;
      const change = isFact ? fact : rule && !contradicts(stated, rule) ? rule : undefined;
      if (change === undefined) risks.push(...(facts ? doubtsOf(finding, settings) : [risk]));
      else {
        settings = { ...settings, ...change };
        simulated.push({ ...risk, overriddenBy: String(keysOf(change)[0]) });
      }
    }
  }
  if (risks.length === 0 || stated.risks) return { settings, simulated, assumedSafe, risks: given };
  return {
    settings: { ...settings, risks: risks.map(({ worse: _, ...risk }) => risk) },
    simulated,
    assumedSafe,
    risks,
  };
}

/** A user's profile has no mechanism, but its rule can have the `topics` and the settings of the first built-in broker. */
function partitionSettingsOf(profile: BuiltInProfile | undefined): PartitionSettings {
  const [settings] = [profile, ...BUILT_IN_PROFILES].flatMap(
    (candidate) => candidate?.mechanism?.partitionSettings ?? [],
  );
  return present(settings, "a built-in profile has partitions");
}

/** A worse reading of both requests and data would need a second mechanism, so the data keeps its warning. */
function doubtsOf(
  { rule, fact: _, worse: given, ...risk }: Finding,
  settings: ApplicationSettings,
): SettingDoubt[] {
  const reading = given ?? (rule?.replication && rule);
  if (!reading || (reading.replication && settings.serves !== "primary")) return [risk];
  const { lag } = settings.replication ?? {};
  const worse = reading.replication && lag ? { replication: { ...reading.replication, lag } } : reading;
  const isSimulated = keysOf(worse).every((key) => isDeepEqual(settings[key], worse[key]));
  return [
    ...(isSimulated ? [] : [{ harms: "requests", ...risk, worse } as const]),
    ...(risk.harms === undefined ? [{ ...risk, harms: "data" } as const] : []),
  ];
}

function keysOf(settings: ApplicationSettings): (keyof ApplicationSettings)[] {
  return Object.keys(settings) as (keyof ApplicationSettings)[];
}

/** The settings that are valid only with a certain election. */
const OF_ELECTION = ["operator", "operatorImage", "quorum", "tolerates"] as const;

function contradicts(stated: ApplicationSettings, rule: ApplicationSettings): boolean {
  return (
    (stated.serves ?? "primary") !== "primary" ||
    [...keysOf(rule), ...(rule.election ? OF_ELECTION : [])].some(
      (key) => stated[key] !== undefined && !isDeepEqual(stated[key], rule[key]),
    )
  );
}

function storeOf(
  all: Members,
  rule: ApplicationSettings,
): Omit<Store, "rule" | "stated" | "partitionSettings"> | undefined {
  if (all[0] === undefined) return undefined;
  const { reader, object } = all[0].workload;
  const members = all.map((one) => ({ ...one, text: reader.textOf(one.workload.object) }));
  const isOwn = (service: Service): boolean => all.some(({ workload }) => selects(service, workload, rule));
  const connections = reader
    .connectionsTo(isOwn)
    .filter(({ from }) => all.every(({ workload }) => workload.subject !== subjectOf(from)));
  const callers = Array.from(
    Map.groupBy(connections, ({ from }) => from),
    ([from, ofCaller]) => ({
      from,
      subject: subjectOf(from),
      text: reader.textOf(from),
      connections: ofCaller,
    }),
  );
  const count = (trait: "votes" | "holdsData"): number =>
    sum(all, ({ workload, role }) => (ROLES[role][trait] ? workload.replicas : 0));
  return {
    members,
    holders: count("holdsData"),
    voters: count("votes"),
    ofStore: new SettingsText(members.map(({ text }) => text)),
    all: new SettingsText([
      ...[...members, ...callers].map(({ text }) => text),
      ...reader.setupJobsOf(isOwn),
    ]),
    clients: callers.filter(({ from }) => from.kind !== "Job"),
    resource: reader.configuration.resourceOf(object),
    resources: (group, kind) => reader.configuration.resources(group, kind),
  };
}

/** The label of a role is in no pod template. Patroni's Service has its selector as labels. */
function selects(
  { metadata, selector = metadata.labels }: Service,
  { namespace, labels }: Workload,
  { primaryLabel = [], replicaLabel = [] }: ApplicationSettings,
): boolean {
  if (metadata.namespace !== namespace) return false;
  const fixed = Object.entries(selector).filter(
    (label) => ![...primaryLabel, ...replicaLabel].includes(label.join("=")),
  );
  return fixed.length > 0 && fixed.every(([key, value]) => labels[key] === value);
}
