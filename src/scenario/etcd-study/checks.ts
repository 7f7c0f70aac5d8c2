/** Validates the times, timers, clients and events of one variant of an EtcdStudy. */
import { SECOND } from "../../base/units/time.js";
import type { Problems } from "../../kube/read/problems.js";
import type { YamlPath } from "../../kube/read/yaml-document.js";
import { keysGiven } from "../fields.js";
import { durationUs } from "../scalars.js";
import { addProblem, type Place } from "../shape.js";
import { documentedValue } from "../spellings.js";
import { ETCD_CLIENT_DEFAULTS, ETCD_FLAG_DEFAULTS, ETCD_STUDY_DEFAULTS } from "./defaults.js";
import type { EtcdEventWritten, EtcdVariantWritten } from "./schema.js";

type Report = (path: YamlPath, message: string, more?: { value?: unknown; severity?: "warning" }) => void;

/** `place` is the variant's `spec`. */
export function checkEtcdVariant(spec: EtcdVariantWritten, place: Place, problems: Problems): void {
  const report: Report = (path, message, more = {}) =>
    addProblem(place, path, { message, ...more }, problems);
  checkTimers(spec, report);
  checkTimes(spec, report);
  checkClients(spec, report);
  for (const [index, event] of (spec.events ?? []).entries()) {
    checkScope(event, ["events", index], report);
    checkFields(event, ["events", index], report);
  }
}

/** etcd's own limits (server/embed/config.go). */
const ELECTION_TICKS_MIN = 5;
const ELECTION_TIMEOUT_MAX_US = 50 * SECOND;

function checkTimers({ etcd = {} }: EtcdVariantWritten, report: Report): void {
  const electionTimeout = etcd.electionTimeout ?? ETCD_FLAG_DEFAULTS.electionTimeout;
  const heartbeatInterval = etcd.heartbeatInterval ?? ETCD_FLAG_DEFAULTS.heartbeatInterval;
  const path = ["etcd", etcd.electionTimeout === undefined ? "heartbeatInterval" : "electionTimeout"];
  if (durationUs(electionTimeout) < ELECTION_TICKS_MIN * durationUs(heartbeatInterval)) {
    const message = `expected electionTimeout to be at least ${ELECTION_TICKS_MIN} × heartbeatInterval (${heartbeatInterval}), as etcd does`;
    report(path, message, { value: electionTimeout });
  } else if (durationUs(electionTimeout) > ELECTION_TIMEOUT_MAX_US) {
    report(path, "expected electionTimeout to be at most 50s, as etcd does", { value: electionTimeout });
  }
}

function checkTimes(spec: EtcdVariantWritten, report: Report): void {
  const { horizon, warmUp = ETCD_STUDY_DEFAULTS.warmUp, events = [] } = spec;
  const [horizonUs, warmUpUs] = [durationUs(horizon), durationUs(warmUp)];
  if (warmUpUs >= horizonUs) {
    report(["warmUp"], `expected warmUp to be below the horizon of ${horizon}`, { value: warmUp });
  }
  const check = (path: YamlPath, written: string, kind: EtcdEventWritten["kind"]): void => {
    const atUs = durationUs(written);
    const problem =
      atUs >= horizonUs
        ? `not before the horizon of ${horizon}: it has no effect`
        : atUs < warmUpUs && ENDING.includes(kind)
          ? `within the warm-up of ${warmUp}: its effect is left out of some results`
          : undefined;
    if (problem !== undefined) report(path, problem, { value: written, severity: "warning" });
  };
  for (const [index, { at, start, kind }] of events.entries()) {
    const path = ["events", index];
    if (typeof at === "string") check([...path, "at"], at, kind);
    else for (const [i, moment] of (at ?? []).entries()) check([...path, "at", i], moment, kind);
    if (start !== undefined) check([...path, "start"], start, kind);
  }
}

function checkClients({ clients = [], metrics = {} }: EtcdVariantWritten, report: Report): void {
  const outageGap = metrics.outageGap ?? ETCD_STUDY_DEFAULTS.outageGap;
  for (const [index, client] of clients.entries()) {
    const key = client.every === undefined ? "pause" : "every";
    const written = client.every ?? client.pause ?? ETCD_CLIENT_DEFAULTS.pause;
    if (typeof written === "string" && durationUs(written) >= durationUs(outageGap)) {
      const message = `expected less than metrics.outageGap (${outageGap}): a longer pause would count as an outage`;
      report(["clients", index, key], message, { value: written });
    }
    if (client.op === undefined || client.op === "put") continue;
    if (client.valueSize !== undefined)
      report(["clients", index, "valueSize"], "expected no valueSize: it writes nothing");
  }
}

const ON_MEMBERS = ["member", "members", "centre", "leader", "leaderCentre", "eachMember", "eachCentre"];
const ON_LINKS = ["between", "link"];

/** The valid scopes of each kind of event. */
const SCOPES: Readonly<Record<EtcdEventWritten["kind"], readonly string[]>> = {
  kill: ON_MEMBERS,
  powerOff: ON_MEMBERS,
  isolate: ON_MEMBERS,
  slowDisk: ON_MEMBERS,
  start: ["member", "members", "centre", "eachMember"],
  cut: ON_LINKS,
  degrade: ON_LINKS,
  moveLeader: ["member"],
  addMember: ["member"],
  promote: ["member"],
  removeMember: ["member"],
  forceNewCluster: ["member"],
  backup: ["member"],
  restore: ["member", "members"],
};

function checkScope({ kind, scope }: EtcdEventWritten, path: YamlPath, report: Report): void {
  const [given] = keysGiven(scope);
  if (given === undefined || SCOPES[kind].includes(given)) return;
  const message = `expected a scope that ${documentedValue(kind)} can have: one of ${SCOPES[kind].join(", ")}`;
  report([...path, "scope"], message, { value: given });
}

/** The kinds that can have a duration, after which they are undone. */
const ENDING: readonly EtcdEventWritten["kind"][] = [
  "kill",
  "powerOff",
  "isolate",
  "cut",
  "degrade",
  "slowDisk",
];

/** Fields that only some kinds have, with how a message describes those kinds. */
const KIND_FIELDS: readonly (readonly [
  keyof EtcdEventWritten,
  readonly EtcdEventWritten["kind"][],
  string,
])[] = [
  ["direction", ["isolate"], "isolate"],
  ["latency", ["degrade", "slowDisk"], "slow"],
  ["oneWay", ["degrade"], "slow on a link"],
  ["loss", ["degrade"], "slow on a link"],
  ["fsync", ["slowDisk"], "slow on members"],
  ["from", ["restore"], "restore"],
];

function checkFields(event: EtcdEventWritten, path: YamlPath, report: Report): void {
  const { kind, latency, oneWay, loss, fsync } = event;
  for (const [field, kinds, described] of KIND_FIELDS) {
    if (event[field] === undefined || kinds.includes(kind)) continue;
    report([...path, field], `expected ${field} with kind: ${described} only`);
  }
  if (event.for !== undefined && !ENDING.includes(kind)) {
    const kinds = [...new Set(ENDING.map(documentedValue))];
    report([...path, "for"], `expected for with a kind that ends: one of ${kinds.join(", ")}`);
  }
  if (kind === "degrade" && (latency ?? oneWay ?? loss) === undefined) {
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
  if (event.count !== undefined && event.every === undefined)
    report([...path, "count"], "expected count with every only");
  if (event.start !== undefined && event.every === undefined && event.timeToFailure === undefined) {
    report([...path, "start"], "expected start with every or timeToFailure only");
  }
}
