/**
 * Compiles the events of an EtcdStudy. Names are resolved to member and host numbers. An event with the scope
 * `eachMember` or `eachCentre` is expanded into one event per target.
 */

import { formatDuration, type Micros } from "../../base/units/time.ts";
import type { Variate } from "../../base/units/variate.ts";
import { mean, scaled } from "../../engine/variates.ts";
import type { EtcdModel, MemberNumber } from "../../etcd/model.ts";
import type {
  EventPlan,
  StudyAction,
  StudyLink,
  StudyOccurrence,
  StudyScope,
} from "../../etcd/standalone/model.ts";
import { releasedEventKind } from "../../etcd/standalone/released-kinds.ts";
import type { Problems } from "../../kube/read/problems.ts";
import { deleteKeysCommand } from "../compile/etcd-database.ts";
import { keysGiven } from "../fields.ts";
import { durationUs, fractionOf, variateUs } from "../scalars.ts";
import { addProblem, addUnknown, type Place, placeBelow } from "../shape.ts";
import { ETCD_STUDY_DEFAULTS } from "./defaults.ts";
import { hostsNamed } from "./hosts.ts";
import { actionKind, type EtcdEventInput, type EtcdScopeInput, type EtcdVariantInput } from "./schema.ts";

interface Context {
  readonly spec: EtcdVariantInput;
  readonly etcd: EtcdModel;
  readonly problems: Problems;
}

/**
 * The members that an event affects. The name distinguishes the events that an `eachMember` or `eachCentre`
 * scope expands into.
 */
interface Target {
  readonly name: string;
  readonly scope: StudyScope;
}

/**
 * Compiles the events of one variant. `place` is the location of `spec` in the study file, for error
 * messages.
 */
export function compileEtcdEvents(
  spec: EtcdVariantInput,
  etcd: EtcdModel,
  place: Place,
  problems: Problems,
): EventPlan[] {
  const context: Context = { spec, etcd, problems };
  const plans: EventPlan[] = [];
  const input = spec.events ?? [];
  const given = new Set(input.flatMap(({ name }) => (name === undefined ? [] : [name])));
  for (const [index, event] of input.entries()) {
    const at = placeBelow(place, "events", index);
    const each = keysGiven(event.scope ?? {}).some((key) => key.startsWith("each"));
    const occurrence = occurrenceOf(event, plans, at, context);
    const targets = targetsOf(event, placeBelow(at, "scope"), context);
    for (const { name: target, action } of actionsOf(event, targets, plans, at, context)) {
      const baseName = event.name ?? `${releasedEventKind(action.kind)}${event.scope ? `-${target}` : ""}`;
      const wanted = each && event.name !== undefined ? `${event.name}/${target}` : baseName;
      if (plans.some(({ name }) => name === wanted) && event.name !== undefined) {
        const message = "expected each event to have a unique name";
        addProblem(at, ["name"], { message, value: event.name }, problems);
      }
      plans.push({
        name: event.name === undefined ? uniqueName(wanted, plans, given) : wanted,
        action,
        occurrence,
        spreadUs: durationUs(event.spread ?? "0s"),
        endAfterUs: event.for === undefined ? undefined : variateUs(event.for),
      });
    }
  }
  checkOccurrences(plans, durationUs(spec.horizon), place, problems);
  return plans;
}

/** Each occurrence is a row of the results, which stay in memory. */
const OCCURRENCES_MAX = 1_000_000;

function checkOccurrences(
  plans: readonly EventPlan[],
  horizonUs: Micros,
  place: Place,
  problems: Problems,
): void {
  const counts: number[] = [];
  for (const plan of plans) counts.push(expectedOccurrences(plan, horizonUs, counts));
  const total = counts.reduce((sum, count) => sum + count, 0);
  if (!(total > OCCURRENCES_MAX)) return;
  const found = Number.isFinite(total) ? Math.round(total) : "an endless number";
  const message = `expected at most ${OCCURRENCES_MAX} occurrences of events in a run, got ${found} within the horizon of ${formatDuration(horizonUs)}; repeat them less often or shorten the horizon`;
  addProblem(place, ["events"], { message }, problems);
}

/** `earlier` holds the counts of the events before this one. */
function expectedOccurrences(
  { occurrence, endAfterUs }: EventPlan,
  horizonUs: Micros,
  earlier: readonly number[],
): number {
  switch (occurrence.kind) {
    case "at":
      return occurrence.timesUs.length;
    case "every": {
      const { startUs, everyUs, count = Number.POSITIVE_INFINITY } = occurrence;
      return Math.min(count, Math.ceil(Math.max(0, horizonUs - startUs) / everyUs));
    }
    case "random": {
      const cycleUs = mean(occurrence.timeToFailureUs) + (endAfterUs === undefined ? 0 : mean(endAfterUs));
      return occurrence.notBeforeUs < horizonUs ? (horizonUs - occurrence.notBeforeUs) / cycleUs : 0;
    }
    case "after":
      return earlier[occurrence.event] ?? 0;
  }
}

function uniqueName(wanted: string, plans: readonly EventPlan[], given: ReadonlySet<string>): string {
  const isTaken = (name: string): boolean => given.has(name) || plans.some((plan) => plan.name === name);
  if (!isTaken(wanted)) return wanted;
  for (let ordinal = 2; ; ordinal++) if (!isTaken(`${wanted}-${ordinal}`)) return `${wanted}-${ordinal}`;
}

function occurrenceOf(
  event: EtcdEventInput,
  plans: readonly EventPlan[],
  place: Place,
  { spec, problems }: Context,
): StudyOccurrence {
  const { at, every, start, count, timeToFailure, after } = event;
  const warmUpUs = durationUs(spec.warmUp ?? ETCD_STUDY_DEFAULTS.warmUp);
  if (at !== undefined) {
    const times = typeof at === "string" ? [at] : at;
    return { kind: "at", timesUs: times.map(durationUs) };
  }
  if (every !== undefined) {
    const everyUs = durationUs(every);
    return {
      kind: "every",
      startUs: start === undefined ? warmUpUs + everyUs : durationUs(start),
      everyUs,
      count,
    };
  }
  if (timeToFailure !== undefined) {
    const notBeforeUs = start === undefined ? warmUpUs : durationUs(start);
    return { kind: "random", timeToFailureUs: variateUs(timeToFailure), notBeforeUs };
  }
  const name = after?.event ?? "";
  const index = plans.findIndex((plan) => plan.name === name);
  if (index < 0) {
    const known = plans.map((plan) => plan.name);
    const below = ["after", "event"];
    addUnknown(
      place,
      below,
      { what: "the name of an earlier event in the list", value: name, known },
      problems,
    );
  }
  return { kind: "after", event: index, delayUs: variateUs(after?.delay ?? "0s") };
}

/**
 * Resolves the scope of an event to its targets. Returns an empty list if the scope is a link or names an
 * unknown member or centre.
 */
function targetsOf({ scope = {} }: EtcdEventInput, place: Place, context: Context): Target[] {
  const { etcd, spec, problems } = context;
  const { centres } = spec.network;
  const one = (name: string, below: readonly (string | number)[]): MemberNumber[] => {
    const member = etcd.members.findIndex((candidate) => candidate.name === name);
    if (member >= 0) return [member];
    const known = etcd.members.map((candidate) => candidate.name);
    addUnknown(place, below, { what: "a member", value: name, known }, problems);
    return [];
  };
  const [key] = keysGiven(scope) as (keyof EtcdScopeInput)[];
  switch (key) {
    case "member": {
      const members = one(scope.member ?? "", [key]);
      return members.length === 0 ? [] : [{ name: scope.member ?? "", scope: { kind: "members", members } }];
    }
    case "members": {
      const names = scope.members ?? [];
      const members = names.flatMap((name, index) => one(name, [key, index]));
      return members.length < names.length
        ? []
        : [{ name: names.join("+"), scope: { kind: "members", members } }];
    }
    case "centre": {
      const centre = scope.centre ?? "";
      if (centres.includes(centre)) return [{ name: centre, scope: { kind: "centre", centre } }];
      addUnknown(place, [key], { what: "a centre", value: centre, known: centres }, problems);
      return [];
    }
    case "leader":
      return [{ name: "leader", scope: { kind: "leader" } }];
    case "leaderCentre":
      return [{ name: "leader-centre", scope: { kind: "leaderCentre" } }];
    case "eachMember":
      return etcd.members.map(({ name }, member) => ({
        name,
        scope: { kind: "members", members: [member] },
      }));
    case "eachCentre":
      return centres.map((centre) => ({ name: centre, scope: { kind: "centre", centre } }));
    default:
      return [];
  }
}

interface NamedAction {
  readonly name: string;
  readonly action: StudyAction;
}

function actionsOf(
  event: EtcdEventInput,
  targets: readonly Target[],
  plans: readonly EventPlan[],
  place: Place,
  context: Context,
): NamedAction[] {
  const kind = actionKind(event);
  switch (kind) {
    case "linkDown":
    case "slowLink": {
      const { name, links } = linksOf(event.scope ?? {}, placeBelow(place, "scope"), context);
      const oneWayUs: Variate | undefined = event.oneWay === undefined ? undefined : variateUs(event.oneWay);
      const loss = event.loss === undefined ? undefined : fractionOf(event.loss);
      const factor = event.latency === undefined ? {} : { latencyFactor: event.latency };
      return [
        { name, action: kind === "linkDown" ? { kind, links } : { kind, links, oneWayUs, loss, ...factor } },
      ];
    }
    case "crash":
    case "power":
    case "start":
      return targets.map(({ name, scope }) => ({ name, action: { kind, scope } }));
    case "deleteKeys":
      return [{ name: "", action: deleteKeysCommand(event.size ?? 0) }];
    case "compact":
    case "disarm":
      return [{ name: "", action: { kind } }];
    case "defragment":
      if (event.scope === undefined) return [{ name: "", action: { kind, scope: undefined } }];
      return targets.map(({ name, scope }) => ({ name, action: { kind, scope } }));
    case "isolate": {
      const direction = event.direction ?? "both";
      return targets.map(({ name, scope }) => ({ name, action: { kind, scope, direction } }));
    }
    case "slowDisk": {
      const fsyncUs =
        event.fsync === undefined
          ? scaled(context.etcd.costs.fsyncUs, event.latency ?? 1)
          : variateUs(event.fsync);
      return targets.map(({ name, scope }) => ({ name, action: { kind, scope, fsyncUs } }));
    }
    default:
      return targets.flatMap(({ name, scope }) =>
        scope.kind === "members"
          ? [{ name, action: memberOperation(event, scope.members, plans, place, context) }]
          : [],
      );
  }
}

/**
 * Compiles an administrative operation, such as adding a member or restoring a backup. Its scope names the
 * members explicitly.
 */
function memberOperation(
  event: EtcdEventInput,
  members: readonly MemberNumber[],
  plans: readonly EventPlan[],
  place: Place,
  { etcd, problems }: Context,
): StudyAction {
  const member = members[0] ?? 0;
  switch (event.kind) {
    case "addMember":
      return { kind: "addMember", member, isLearner: etcd.members[member]?.isLearner === true };
    case "moveLeader":
    case "promote":
    case "removeMember":
    case "forceNewCluster":
    case "backup":
      return { kind: event.kind, member };
    default: {
      const backups = plans.filter(({ action }) => action.kind === "backup").map(({ name }) => name);
      const from = event.from ?? "";
      if (event.from !== undefined && !backups.includes(from)) {
        addUnknown(
          place,
          ["from"],
          { what: "the name of an earlier backup event in the list", value: from, known: backups },
          problems,
        );
      }
      return { kind: "restore", members, from: plans.findIndex(({ name }) => name === from) };
    }
  }
}

function linksOf(
  scope: EtcdScopeInput,
  place: Place,
  { etcd, spec, problems }: Context,
): { readonly name: string; readonly links: StudyLink[] } {
  const isBoth = scope.between !== undefined;
  // Any scope other than a link is invalid here, and checks.ts reports that error.
  if (!isBoth && scope.link === undefined) return { name: "", links: [] };
  const [from, to] = scope.between ?? [scope.link?.from ?? "", scope.link?.to ?? ""];
  const keys = isBoth ? (["between", 0, "between", 1] as const) : (["link", "from", "link", "to"] as const);
  const hosts = (name: string, at: readonly (string | number)[]): number[] =>
    hostsNamed(name, spec.network.centres, etcd.hosts, etcd.members.length, at, place, problems);
  const [a, b] = [hosts(from, [keys[0], keys[1]]), hosts(to, [keys[2], keys[3]])];
  if (from === to) addProblem(place, [keys[0]], { message: "expected two different ends" }, problems);
  const forward = a.flatMap((one) => b.map((other): StudyLink => [one, other]));
  if (!isBoth) return { name: `${from}-to-${to}`, links: forward };
  return { name: `${from}-${to}`, links: [...forward, ...forward.map(([x, y]): StudyLink => [y, x])] };
}
