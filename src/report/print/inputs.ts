/** Lists the inputs on which the recovery times and the losses of data rest, each with its source. */

import { detectingUs, reroutingUs } from "../../assessment/margins/changes.ts";
import { amountText, percentText } from "../../base/metrics/metric-text.ts";
import { namePattern } from "../../base/name-pattern.ts";
import { isStep } from "../../base/step-kinds.ts";
import { durationText } from "../../base/units/duration-text.ts";
import { valueAt } from "../../base/units/plain-data.ts";
import { milliValue } from "../../base/units/quantity.ts";
import { MILLISECOND, type Micros } from "../../base/units/time.ts";
import { bytesText, capitalised, listText, nameText } from "../../base/words.ts";
import type { ApplicationModel } from "../../cluster/applications/rules/model.ts";
import { storeRulesOf } from "../../cluster/applications/rules/places.ts";
import { stepText } from "../../cluster/manual-actions/step-text.ts";
import { damagesOf } from "../../cluster/model/failures.ts";
import type { Model } from "../../cluster/model/model.ts";
import { usesEntryFailover } from "../../cluster/model/network.ts";
import { gracePeriodsOf } from "../../cluster/results/grace-periods.ts";
import { mean } from "../../engine/variates.ts";
import type { YamlPath } from "../../kube/read/yaml-document.ts";
import { amountOf } from "../../policies/framework/pod-requests.ts";
import { possibleFailoverUs } from "../../scenario/applications/describe.ts";
import { matchingPaths, stepsOf } from "../../scenario/assumptions.ts";
import type { CurrentValue, Leftover } from "../../scenario/proposals.ts";
import { fractionOf, fullReference } from "../../scenario/scalars.ts";
import type { ScenarioSpec } from "../../scenario/schema/scenario.ts";
import { modeText } from "../layout-sketch.ts";
import { InputSources, type Inputs, type Source } from "./input-sources.ts";
import { type PlaceholderValue, placeholderValuesOf } from "./placeholders.ts";

export interface SourcedInputs {
  readonly rows: readonly (readonly [label: string, value: string, source: Source])[];
  /** The texts of the placeholders that the rows show. */
  readonly shownPlaceholders: readonly string[];
  readonly placeholderValues: readonly PlaceholderValue[];
  /** Describes each change that a fix has made, as far as the files still have it. */
  readonly proposals: readonly string[];
}

interface Context {
  readonly spec: ScenarioSpec;
  readonly model: Model;
  /** `of` is the subject, if the label has several. The source is `otherwise` if nothing is written at `path`. */
  add(label: string, of: string, value: string, path: YamlPath | undefined, otherwise?: Source): void;
}

interface Input {
  readonly label: string;
  readonly of: string;
  readonly value: string;
  readonly source: Source;
  readonly proposed: readonly CurrentValue[];
}

export function sourcedInputsOf(opened: Inputs, model: Model): SourcedInputs {
  const sources = new InputSources(opened);
  const { spec } = opened.parsed.scenario;
  const all: Input[] = [];
  const add: Context["add"] = (label, of, value, path, otherwise) =>
    all.push({
      label,
      of,
      value,
      source: sources.of(path, otherwise),
      proposed: path ? sources.proposedAt(path) : [],
    });
  const isDisturbed = model.failures.length + model.actors.length > 0;
  for (const addAll of isDisturbed
    ? [damages, slowness, runbooks, stores, network, nodes, pods]
    : [nodes, pods])
    addAll({ spec, model, add });
  const shown = new Set(all.flatMap(({ proposed }) => proposed));
  for (const value of sources.proposals.flatMap(({ values }) => values))
    if (!shown.has(value)) all.push({ ...proposedInput(value, spec), source: "proposed", proposed: [value] });
  const proposals = sources.proposals.flatMap(({ fixes, leftovers }) => [
    ...fixes,
    ...leftoverTexts(leftovers, all),
  ]);
  return {
    rows: rowsOf(all),
    shownPlaceholders: [...sources.placeholders],
    placeholderValues: placeholderValuesOf(spec),
    proposals: [...new Set(proposals)],
  };
}

/** Each text has the values of one label, and the questions that they raise. */
function leftoverTexts(leftovers: readonly Leftover[], inputs: readonly Input[]): string[] {
  const within = ({ proposed }: Input) => leftovers.filter(({ value }) => proposed.includes(value));
  const shown = inputs.filter((input) => within(input).length > 0);
  return Array.from(
    Map.groupBy(shown, ({ label }) => label),
    ([label, own]) => {
      const questions = new Set(own.flatMap(within).flatMap((leftover) => leftover.questions));
      return [`${label}: ${valuesText(own)}.`, ...questions].join(" ");
    },
  );
}

function rowsOf(inputs: readonly Input[]): SourcedInputs["rows"] {
  return [...Map.groupBy(inputs, ({ label }) => label)].flatMap(([label, same]) =>
    Array.from(
      Map.groupBy(same, ({ source }) => source),
      ([source, own]) => [label, valuesText(own), source] as const,
    ),
  );
}

/** The fields of a scenario whose names alone would mislead. */
const PROPOSED_LABELS: Readonly<Record<string, string>> = {
  replicas: "Replicas that must confirm a write",
  promoteAsync: "An asynchronous replica may be promoted",
  do: "Steps of a runbook",
};

/** A fix can change any field, so one without a row of its own gets the words of its name, such as "Min replicas". */
function proposedInput(
  { object, path, value }: CurrentValue,
  spec: ScenarioSpec,
): Pick<Input, "label" | "of" | "value"> {
  const keys = path.filter((step) => typeof step === "string");
  // Within a list, the name of the list says more than that of the field.
  const key =
    (object &&
      path.find((_, index) => typeof path[index + 1] === "number" && path[index] !== "containers")) ||
    keys.at(-1);
  const words = String(key).replace(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);
  const owner = path
    .map((_, index) => valueAt(spec, [...path.slice(0, index + 1), "of"]))
    .findLast((of) => typeof of === "string");
  const text =
    value === undefined
      ? "removed"
      : typeof value === "object" || key !== keys.at(-1)
        ? "changed"
        : typeof value === "boolean"
          ? yesOrNo(value)
          : String(value);
  const isOfStoreOrRunbook = object === undefined && ["applications", "actors"].includes(String(path[0]));
  const label = isOfStoreOrRunbook ? PROPOSED_LABELS[String(key)] : undefined;
  return { label: label ?? capitalised(words), of: nameText(object ?? owner ?? ""), value: text };
}

function yesOrNo(value: boolean): string {
  return value ? "yes" : "no";
}

const NAMES_MAX = 12;

/** For example `db and queue: 2s; cache: 5s`. */
function valuesText(inputs: readonly { readonly of: string; readonly value: string }[]): string {
  return Array.from(
    Map.groupBy(inputs, ({ value }) => value),
    ([value, own]) => {
      const names = listText([...new Set(own.map(({ of }) => of))], NAMES_MAX);
      return names === "" ? value : `${names}: ${value}`;
    },
  ).join("; ");
}

function damages({ spec, model, add }: Context): void {
  const all = model.failures.flatMap(({ name, damage }) => (damage ? { name, ...damage } : []));
  for (const { name, unnoticedUs, destroysBackups } of all) {
    const of = model.failures.length > 1 ? name : "";
    const at = (key: string) => matchingPaths(spec, `failures[${name}].${key}`)[0];
    const label = "Time until the damage is noticed (the RTO counts from the notice)";
    add(label, of, timeText(unnoticedUs), at("unnoticedFor"));
    add(
      "The damage destroys unprotected backups",
      of,
      yesOrNo(destroysBackups === true),
      at("destroysBackups"),
    );
  }
}

function slowness({ spec, add }: Context): void {
  for (const [index, { kind, name = "", latency, loss }] of (spec.failures ?? []).entries()) {
    if (kind !== "slow") continue;
    const [of, at] = [(spec.failures?.length ?? 0) > 1 ? name : "", ["failures", index]];
    if (typeof latency === "number")
      add("Delay of a slow link", of, `${latency} times the usual`, [...at, "latency"]);
    if (loss !== undefined) add("Lost packets", of, percentText(fractionOf(loss)), [...at, "loss"]);
  }
  for (const [index, { service = "", timeout }] of (spec.workload?.traffic ?? []).entries())
    if (timeout !== undefined)
      add("Time until users give up", nameText(`service/${service}`), String(timeout), [
        "workload",
        "traffic",
        index,
        "timeout",
      ]);
}

function runbooks({ spec, model, add }: Context): void {
  for (const { name, trigger, afterUs, steps } of model.actors) {
    const index = spec.actors?.findIndex((one) => one.name === name) ?? -1;
    const [at, of] = [["actors", index], model.actors.length > 1 ? name : ""];
    if (trigger.kind === "outage" && trigger.forUs > 0)
      add("Time until the alarm", of, timeText(trigger.forUs), [...at, "when", trigger.state.kind, "for"]);
    if (trigger.kind !== "at") add("Time to decide", of, timeText(mean(afterUs)), [...at, "after"]);
    // A step that was compiled into several has no position of its own.
    const isAsWritten = steps.length === spec.actors?.[index]?.do.length;
    for (const [place, step] of steps.entries()) {
      const path = (key: string) => (isAsWritten ? [...at, "do", place, key] : [...at, "do"]);
      const text = stepText(step, model);
      if (step.kind === "wait") add("Time to wait", of, timeText(step.forUs), path("wait"));
      else if (step.takesUs) add(`Time to ${text}`, of, timeText(mean(step.takesUs)), path("duration"));
      else if (!isStep(step.kind, "returning")) add("Steps that take people no time", "", text, undefined);
    }
  }
}

function stores({ spec, model, add }: Context): void {
  const centresText = (ids: readonly number[]) => ids.map((id) => model.topology.centres[id]?.name);
  for (const store of storeRulesOf(model)) {
    const { name, serves, replication, acrossClusters, primaryIn, partitions, recovery, isPlaced } = store;
    const [of, failoverUs] = [nameText(name), possibleFailoverUs(store)];
    const at = (field: string) => storePath(spec, name, field);
    const origin = (isDefault: boolean | undefined): Source => (isDefault || isPlaced ? "assumed" : "stated");
    if (partitions) {
      const value = `${partitions.factor} copies, ${partitions.minInSync} in sync`;
      add("Replication", of, value, undefined, origin(partitions.assumed.length > 0));
    } else {
      const path = hasModeOfProduct(store) ? undefined : at("replication.mode");
      add("Replication", of, replicationText(store), path);
    }
    if (serves === "primary")
      add(
        "Lag of a replica that confirms no writes",
        of,
        timeText(replication.lagUs),
        at("replication.lag"),
        origin(store.hasDefaultLag),
      );
    if (acrossClusters && acrossClusters.mode !== "none") {
      const value =
        acrossClusters.mode === "sync" ? "synchronous" : `${timeText(acrossClusters.lagUs)} behind`;
      const key = acrossClusters.mode === "sync" ? "mode" : "lag";
      add("Standby copy", of, value, at(`acrossClusters.${key}`) ?? at("standby.lag"));
    }
    if (primaryIn.length > 0 && !isPlaced)
      add(
        "Preferred place of the primary",
        of,
        centresText(primaryIn).join(" or "),
        at("primaryIn"),
        "stated",
      );
    if (failoverUs !== undefined)
      add(
        "Time to fail over",
        of,
        durationText(failoverUs),
        at("detection") ?? at("failover"),
        origin(store.hasDefaultDetection),
      );
    if (recovery?.backups) {
      const damages = damagesOf(name, model.failures);
      for (const [index, backup] of recovery.backups.entries()) {
        const { everyUs, restoreUs, retentionUs, isProtected, pointInTime } = backup;
        const subject = recovery.backups.length > 1 ? `${of}, backup ${index + 1}` : of;
        const addSetting = (label: string, value: string, field: string): void =>
          add(label, subject, value, at(`backup[${index}].${field}`) ?? at(`backup.${field}`));
        addSetting("Interval of the backups", timeText(everyUs), "every");
        addSetting("Time to restore a backup", timeText(restoreUs), "restore");
        if (pointInTime) {
          addSetting(
            "Interval of the archived log",
            timeText(pointInTime.archiveEveryUs),
            "pointInTime.archiveEvery",
          );
          addSetting("Time to replay the log", timeText(pointInTime.replayUs), "pointInTime.replay");
        }
        if (damages.length > 0)
          addSetting(
            "Retention of the backups",
            retentionUs === undefined ? "long enough" : timeText(retentionUs),
            "retention",
          );
        if (damages.some(({ destroysBackups }) => destroysBackups))
          addSetting("Backups are immutable or offline", isProtected === false ? "no" : "yes", "protected");
      }
    } else if (!store.isCache)
      add("Interval of the backups", of, "none is simulated with these failures", undefined);
    if (recovery?.delayedReplica) {
      const { delayUs, restoreUs } = recovery.delayedReplica;
      add("Delay of the delayed replica", of, timeText(delayUs), at("delayedReplica.delay"));
      add("Time to restore from the delayed replica", of, timeText(restoreUs), at("delayedReplica.restore"));
    }
    const size = at("size");
    if (size) add("Size of the data", of, String(valueAt(spec, size)), size);
  }
  for (const { of, source } of model.data ?? [])
    for (const [index, { centre, mode, lagUs }] of (source?.copies ?? []).entries()) {
      const key = mode === "async" ? "lag" : "mode";
      const path = storePath(spec, of, `copies[${index}].${key}`) ?? storePath(spec, of, `copies.${key}`);
      const value = mode === "async" ? `${timeText(lagUs)} behind` : mode;
      add("Standby copy", `${nameText(of)} in ${centresText([centre])}`, value, path);
    }
}

/** A generated study repeats the only mode of such a product, which nobody has chosen. */
function hasModeOfProduct({ profile, isAsyncOnly, replication }: ApplicationModel): boolean {
  return profile !== undefined && (isAsyncOnly === true || replication.confirmations === "majority");
}

function replicationText({ serves, replication }: ApplicationModel): string {
  if (serves !== "primary") return "by a quorum";
  return replication.confirmations === 0 ? "asynchronous" : `synchronous, ${modeText(replication)}`;
}

/** Finds the last entry about a store that has the field. */
function storePath(spec: ScenarioSpec, store: string, field: string): YamlPath | undefined {
  const subjects: Readonly<Record<string, readonly (string | readonly string[])[] | undefined>> = {
    "applications.rules": spec.applications?.rules?.map(({ of }) => of),
    data: spec.data?.map(({ of }) => of),
    external: spec.external?.map(({ name }) => `external/${name}`),
    storage: spec.storage?.map((one) => `storageclass/${one.class}`),
  };
  const isAbout = (of: string): boolean => of === store || namePattern(fullReference(of)).test(store);
  return Object.entries(subjects)
    .flatMap(([list, all = []]) =>
      all.flatMap((of, index) => ([of].flat().some(isAbout) ? [stepsOf(`${list}[${index}].${field}`)] : [])),
    )
    .findLast((path) => valueAt(spec, path) !== undefined);
}

function network({ spec, model, add }: Context): void {
  const { network, topology } = model;
  for (const entry of network.entryPoints ?? []) {
    const at = (key: string) => matchingPaths(spec, `network.entryPoints[${entry.name}].${key}`)[0];
    const key =
      entry.kind === "vrrp" ? "advert" : entry.kind !== "bgp" ? "check" : entry.bfd ? "bfd" : "hold";
    if (entry.kind === "dns") add("DNS TTL", entry.name, timeText(entry.ttlUs), at("ttl"));
    if (detectingUs(entry) > 0)
      add("Time until health checks fail", entry.name, timeText(detectingUs(entry)), at(key));
  }
  if (usesEntryFailover(network) && model.traffic.length > 0 && topology.centres.length > 1)
    add("Time until users move", "", timeText(mean(network.entryFailoverUs)), ["network", "entryFailover"]);
  if (topology.routing)
    add("Time to detect a failed link", "", timeText(reroutingUs(topology.routing)), ["topology", "routing"]);
  for (const { from, to, oneWayUs } of topology.links.filter((one) => one.from < one.to)) {
    const names = [from, to].map((id) => topology.centres[id]?.name ?? "");
    const index = spec.topology?.links?.findLastIndex(({ between, ...ends }) =>
      names.every((one) => (between ?? [ends.from, ends.to]).includes(one)),
    );
    add("Delay of a link, one way", names.join(" to "), delayText(mean(oneWayUs)), [
      "topology",
      "links",
      index ?? -1,
      "oneWay",
    ]);
  }
  const grace = stepsOf("controlPlane.controllerManager.nodeMonitorGracePeriod");
  add("Time until a lost node is NotReady", "", timeText(Math.max(...gracePeriodsOf(model))), grace);
}

function nodes({ spec, model: { topology, objects }, add }: Context): void {
  // Only a snapshot has pods that are on their nodes already.
  const isSnapshot = objects.some((one) => one.kind === "Pod" && one.spec.nodeName !== undefined);
  const otherwise = isSnapshot ? "measured" : "stated";
  const first = topology.nodes.filter(({ joinsAtUs }) => joinsAtUs === undefined);
  for (const own of Map.groupBy(first, ({ centre, pool }) => `${centre}/${pool}`).values())
    for (const [index, { centre, pool, allocatable }] of own.entries()) {
      const place = topology.centres[centre]?.name ?? "";
      const at = (key: string) =>
        pool === ""
          ? undefined
          : matchingPaths(spec, `topology.sites[].centres[${place}].nodePools[${pool}].${key}`)[0];
      const of = pool === "" ? place : `${place}/${pool}`;
      const size = `${amountText(milliValue(allocatable.cpu ?? 0n) / 1000, "")} cores, ${bytesText(amountOf("memory", allocatable.memory ?? 0n))}`;
      if (index === 0) add("Number of nodes", of, String(own.length), at("count"), otherwise);
      if (index === 0 || pool === "") add("Size of a node", of, size, at("allocatable"), otherwise);
    }
}

function pods({ spec, add }: Context): void {
  for (const [index, { of, busy, cpu }] of (spec.workload?.load ?? []).entries()) {
    const [name, at] = [of === undefined ? "all" : nameText(of), ["workload", "load", index]];
    if (busy !== undefined)
      add("Use of the CPU requests", name, percentText(fractionOf(busy)), [...at, "busy"]);
    if (cpu !== undefined) add("CPU time of a request", name, String(cpu), [...at, "cpu"]);
  }
  for (const [field, label] of Object.entries(WRITTEN_TIMES))
    for (const path of matchingPaths(spec, field)) {
      const [value, of] = [valueAt(spec, path), valueAt(spec, path.with(-1, "of"))];
      const text = typeof value === "object" ? "a distribution" : String(value);
      if (value !== undefined) add(label, typeof of === "string" ? nameText(of) : "", text, path);
    }
}

/** Their defaults are among the assumptions of the summary if they have decided an outage. */
const WRITTEN_TIMES = {
  "workload.timings[].start": "Time until a pod has started",
  "workload.timings[].listen": "Time until a pod listens",
  "workload.timings[].ready": "Time until a pod is Ready",
  "workload.timings[].stop": "Time until a pod has stopped",
  "controlPlane.apiServer.defaultUnreachableTolerationSeconds":
    "Seconds until a lost node's pods are evicted",
  "controlPlane.controllerManager.attach": "Time to attach a volume",
  "autoscaling.nodes.provisioning": "Time until a new node arrives",
};

function timeText(us: Micros): string {
  return durationText(us, MILLISECOND);
}

export function delayText(us: Micros): string {
  return `${Number((us / MILLISECOND).toFixed(2))}ms`;
}
