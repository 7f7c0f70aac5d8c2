/** Validates the times, timers, clients and events of one variant of an EtcdStudy. */

import { SECOND } from "../../base/units/time.ts";
import type { WarningKind } from "../../base/warnings.ts";
import type { StudyAction } from "../../etcd/standalone/model.ts";
import type { Problems } from "../../kube/read/problems.ts";
import type { YamlPath } from "../../kube/read/yaml-document.ts";
import { DEFRAGMENTATION_ASSUMPTION } from "../compile/etcd-database.ts";
import { keysGiven } from "../fields.ts";
import { durationUs } from "../scalars.ts";
import { addProblem, type Place } from "../shape.ts";
import { ETCD_CLIENT_DEFAULTS, ETCD_FLAG_DEFAULTS, ETCD_STUDY_DEFAULTS } from "./defaults.ts";
import type { EtcdEventInput, EtcdVariantInput } from "./schema.ts";
import { actionKind } from "./schema.ts";

type Report = (path: YamlPath, message: string, details?: { value?: unknown; warning?: WarningKind }) => void;

/**
 * Adds the variant's validation errors and warnings to `problems`. `place` is the location of `spec` in the
 * study file.
 */
export function checkEtcdVariant(spec: EtcdVariantInput, place: Place, problems: Problems): void {
  const report: Report = (path, message, details = {}) =>
    addProblem(place, path, { message, ...details }, problems);
  checkTimers(spec, report);
  checkTimes(spec, report);
  checkClients(spec, report);
  for (const [index, event] of (spec.events ?? []).entries()) {
    checkScope(event, ["events", index], report);
    checkFields(event, ["events", index], report);
    if (event.kind === "deleteKeys" && (spec.etcd?.liveData ?? spec.etcd?.growth) === undefined)
      report(["events", index], "expected etcd.liveData or etcd.growth, whose keys deleteKeys deletes");
  }
}

/** The limits that etcd enforces (server/embed/config.go). */
const ELECTION_TICKS_MIN = 5;
const ELECTION_TIMEOUT_MAX_US = 50 * SECOND;

function checkTimers({ etcd = {} }: EtcdVariantInput, report: Report): void {
  const electionTimeout = etcd.electionTimeout ?? ETCD_FLAG_DEFAULTS.electionTimeout;
  const heartbeatInterval = etcd.heartbeatInterval ?? ETCD_FLAG_DEFAULTS.heartbeatInterval;
  const path = ["etcd", etcd.electionTimeout === undefined ? "heartbeatInterval" : "electionTimeout"];
  if (durationUs(electionTimeout) < ELECTION_TICKS_MIN * durationUs(heartbeatInterval)) {
    const message = `expected electionTimeout to be at least ${ELECTION_TICKS_MIN} × heartbeatInterval (${heartbeatInterval}), as etcd requires`;
    report(path, message, { value: electionTimeout });
  } else if (durationUs(electionTimeout) > ELECTION_TIMEOUT_MAX_US) {
    report(path, "expected electionTimeout to be at most 50s, as etcd requires", { value: electionTimeout });
  }
}

function checkTimes(spec: EtcdVariantInput, report: Report): void {
  const { horizon, warmUp = ETCD_STUDY_DEFAULTS.warmUp, events = [] } = spec;
  const [horizonUs, warmUpUs] = [durationUs(horizon), durationUs(warmUp)];
  if (warmUpUs >= horizonUs) {
    report(["warmUp"], `expected warmUp to be below the horizon of ${horizon}`, { value: warmUp });
  }
  const check = (path: YamlPath, input: string, kind: EtcdEventInput["kind"]): void => {
    const atUs = durationUs(input);
    const problem =
      atUs >= horizonUs
        ? `occurs at or after the horizon of ${horizon}, so it has no effect`
        : atUs < warmUpUs && REVERSIBLE_KINDS.includes(kind)
          ? `occurs within the warm-up of ${warmUp}, so some results leave out its effect`
          : undefined;
    if (problem !== undefined) report(path, problem, { value: input, warning: "otherCommand" });
  };
  for (const [index, { at, start, kind }] of events.entries()) {
    const path = ["events", index];
    if (typeof at === "string") check([...path, "at"], at, kind);
    else for (const [i, time] of (at ?? []).entries()) check([...path, "at", i], time, kind);
    if (start !== undefined) check([...path, "start"], start, kind);
  }
}

function checkClients({ clients = [], metrics = {} }: EtcdVariantInput, report: Report): void {
  const outageGap = metrics.outageGap ?? ETCD_STUDY_DEFAULTS.outageGap;
  for (const [index, client] of clients.entries()) {
    const key = client.every === undefined ? "pause" : "every";
    const input = client.every ?? client.pause ?? ETCD_CLIENT_DEFAULTS.pause;
    if (typeof input === "string" && durationUs(input) >= durationUs(outageGap)) {
      const message = `expected less than metrics.outageGap (${outageGap}): a longer pause would count as an outage`;
      report(["clients", index, key], message, { value: input });
    }
    if (client.op === undefined || client.op === "put") continue;
    if (client.valueSize !== undefined)
      report(["clients", index, "valueSize"], "expected no valueSize, because this client does not write");
  }
}

const MEMBER_SCOPES = ["member", "members", "centre", "leader", "leaderCentre", "eachMember", "eachCentre"];
const LINK_SCOPES = ["between", "link"];

/** The valid scopes of each kind of event. */
const SCOPES: Readonly<Record<StudyAction["kind"], readonly string[]>> = {
  crash: MEMBER_SCOPES,
  power: MEMBER_SCOPES,
  isolate: MEMBER_SCOPES,
  slowDisk: MEMBER_SCOPES,
  start: ["member", "members", "centre", "eachMember"],
  linkDown: LINK_SCOPES,
  slowLink: LINK_SCOPES,
  moveLeader: ["member"],
  addMember: ["member"],
  promote: ["member"],
  removeMember: ["member"],
  forceNewCluster: ["member"],
  backup: ["member"],
  restore: ["member", "members"],
  defragment: MEMBER_SCOPES,
  deleteKeys: [],
  compact: [],
  disarm: [],
};

function checkScope(event: EtcdEventInput, path: YamlPath, report: Report): void {
  const [given] = keysGiven(event.scope ?? {});
  const scopes = SCOPES[actionKind(event)];
  const isOptional = scopes.length === 0 || event.kind === "defragment";
  if (given === undefined ? isOptional : scopes.includes(given)) return;
  const message =
    scopes.length === 0
      ? `expected no scope, because ${event.kind} applies to all members`
      : `expected a scope that ${event.kind} can have: one of ${scopes.join(", ")}`;
  report([...path, "scope"], message, { value: given });
}

/** The event kinds that accept a duration (`for`), after which the event is undone. */
const REVERSIBLE_KINDS: readonly EtcdEventInput["kind"][] = ["crash", "power", "isolate", "linkDown", "slow"];

/**
 * The fields that only some kinds of event accept. Each entry holds the field, those kinds, and the text that
 * names the kinds in an error message.
 */
const KIND_FIELDS: readonly (readonly [keyof EtcdEventInput, readonly StudyAction["kind"][], string])[] = [
  ["direction", ["isolate"], "isolate"],
  ["latency", ["slowLink", "slowDisk"], "slow"],
  ["oneWay", ["slowLink"], "slow on a link"],
  ["loss", ["slowLink"], "slow on a link"],
  ["fsync", ["slowDisk"], "slow on members"],
  ["from", ["restore"], "restore"],
  ["size", ["deleteKeys"], "deleteKeys"],
];

function checkFields(event: EtcdEventInput, path: YamlPath, report: Report): void {
  const { latency, oneWay, loss, fsync } = event;
  const kind = actionKind(event);
  for (const [field, kinds, described] of KIND_FIELDS) {
    if (event[field] === undefined || kinds.includes(kind)) continue;
    report([...path, field], `expected ${field} only with kind: ${described}`);
  }
  if (event.for !== undefined && event.kind !== "defragment" && !REVERSIBLE_KINDS.includes(event.kind)) {
    report(
      [...path, "for"],
      `expected \`for\` only with a kind that can be undone: one of ${REVERSIBLE_KINDS.join(", ")}, or with defragment`,
    );
  }
  if (kind === "slowLink" && (latency ?? oneWay ?? loss) === undefined) {
    report(path, "expected latency, oneWay or loss with kind: slow on a link");
  }
  if (kind === "slowDisk" && (latency ?? fsync) === undefined) {
    report(path, "expected latency or fsync with kind: slow on members");
  }
  if (latency !== undefined && (oneWay ?? fsync) !== undefined) {
    report(
      [...path, "latency"],
      `expected only one of latency and ${oneWay === undefined ? "fsync" : "oneWay"}`,
    );
  }
  if (kind === "restore" && event.from === undefined) report(path, "expected from with kind: restore");
  if (kind === "deleteKeys" && event.size === undefined) report(path, "expected size with kind: deleteKeys");
  if (kind === "defragment" && event.for === undefined)
    report(path, `assuming that it ${DEFRAGMENTATION_ASSUMPTION}`, { warning: "otherCommand" });
  if (event.count !== undefined && event.every === undefined)
    report([...path, "count"], "expected count only together with every");
  if (event.start !== undefined && event.every === undefined && event.timeToFailure === undefined) {
    report([...path, "start"], "expected start only together with every or timeToFailure");
  }
}
