/** Compiles one validated variant of an EtcdStudy. Hosts, members and clients are numbered from 0. */

import { wholeValue } from "../../base/units/quantity.ts";
import type { Micros } from "../../base/units/time.ts";
import type { Variate } from "../../base/units/variate.ts";
import { mean } from "../../engine/variates.ts";
import type {
  EtcdCosts,
  EtcdModel,
  HostModel,
  MemberModel,
  MemberNumber,
  PathModel,
} from "../../etcd/model.ts";
import type { ClientPlan, EtcdVariant } from "../../etcd/standalone/model.ts";
import type { Problems } from "../../kube/read/problems.ts";
import { COMPACTION_FIELDS, compileDatabase, SIZE_FIELDS } from "../compile/etcd-database.ts";
import { compileEtcdVersion } from "../etcd-version.ts";
import { withDefaults } from "../fields.ts";
import { type DistributionSpec, durationUs, fractionOf, quantityOf, variateUs } from "../scalars.ts";
import { addProblem, addUnknown, type Place, placeBelow } from "../shape.ts";
import {
  ETCD_CLIENT_DEFAULTS,
  ETCD_COST_DEFAULTS,
  ETCD_FLAG_DEFAULTS,
  ETCD_NETWORK_DEFAULTS,
  ETCD_STUDY_DEFAULTS,
} from "./defaults.ts";
import { compileEtcdEvents } from "./events.ts";
import { hostsNamed } from "./hosts.ts";
import type { EtcdClientInput, EtcdMemberInput, EtcdVariantInput } from "./schema.ts";

/**
 * Compiles one variant. Returns undefined if its centres, members, clients or links have errors, such as an
 * unknown or duplicate name. `place` is the location of `spec` in the study file.
 */
export function compileEtcdVariant(
  head: { readonly name: string; readonly labels: readonly string[] },
  input: EtcdVariantInput,
  horizonUs: Micros | undefined,
  place: Place,
  problems: Problems,
): EtcdVariant | undefined {
  const before = problems.errorCount;
  const { centres } = input.network;
  checkUnique(centres, ["network", "centres"], "centre", place, problems);
  const members = membersOf(input, place, problems);
  const clients = clientsOf(input, place, problems);
  const hosts: HostModel[] = [
    ...members.map(({ name, centre }) => ({ name, centre })),
    ...clients.map(({ name, centre }) => ({ name, centre })),
    { name: "operator", centre: centres[0] ?? "" },
  ];
  const paths = pathsOf(input, hosts, members.length, place, problems);
  if (problems.errorCount > before) return undefined;
  const { etcd: flags = {} } = input;
  const hasDatabase = [...SIZE_FIELDS, ...COMPACTION_FIELDS].some((field) => flags[field] !== undefined);
  const etcd: EtcdModel = {
    hosts,
    paths,
    members: members.map(memberModel),
    ...flagsOf(input),
    costs: costsOf(input),
    ...(hasDatabase && {
      database: compileDatabase(
        flags,
        ETCD_FLAG_DEFAULTS.compactionInterval,
        placeBelow(place, "etcd"),
        problems,
      ),
    }),
  };
  const events = compileEtcdEvents(input, etcd, place, problems);
  const isMaintained = events.some(({ action }) => ["compact", "defragment", "disarm"].includes(action.kind));
  const timesUs = {
    warmUpUs: durationUs(input.warmUp ?? ETCD_STUDY_DEFAULTS.warmUp),
    horizonUs: horizonUs ?? durationUs(input.horizon),
    outageGapUs: durationUs(input.metrics?.outageGap ?? ETCD_STUDY_DEFAULTS.outageGap),
  };
  return {
    ...head,
    ...timesUs,
    etcd,
    clients: clients.map((client, index) => clientPlan(client, members.length + index, clients, etcd)),
    events,
    operatorHost: hosts.length - 1,
    ...((hasDatabase || isMaintained || flags.quota !== undefined) && { measuresSize: true }),
  };
}

function membersOf(input: EtcdVariantInput, place: Place, problems: Problems): EtcdMemberInput[] {
  const { members, network } = input;
  const { centres } = network;
  const isList = Array.isArray(members);
  const list = isList
    ? members
    : Object.entries(members).flatMap(([centre, count]) => numberedMembers(centre, count));
  if (isList) {
    for (const [index, { centre }] of members.entries()) {
      if (centres.includes(centre)) continue;
      addUnknown(
        place,
        ["members", index, "centre"],
        { what: "a centre", value: centre, known: centres },
        problems,
      );
    }
  } else {
    for (const centre of Object.keys(members)) {
      if (centres.includes(centre)) continue;
      addUnknown(place, ["members", centre], { what: "a centre", value: centre, known: centres }, problems);
    }
  }
  checkUnique(
    list.map(({ name }) => name),
    ["members"],
    "member",
    place,
    problems,
  );
  const voters = list.filter(({ learner, joinsLater }) => learner !== true && joinsLater !== true).length;
  if (voters === 0)
    addProblem(place, ["members"], { message: "expected at least one initial voting member" }, problems);
  return list;
}

function numberedMembers(centre: string, count: number): EtcdMemberInput[] {
  return Array.from({ length: count }, (_, ordinal) => ({ name: `${centre}-${ordinal}`, centre }));
}

function memberModel({ name, learner, joinsLater }: EtcdMemberInput, host: number): MemberModel {
  return {
    name,
    host,
    ...(joinsLater === true ? { joinsLater } : {}),
    ...(learner === true ? { isLearner: true } : {}),
  };
}

type PlacedClient = EtcdClientInput & { readonly centre: string };

/** Lists the etcd clients. An entry that names no centre is expanded into one client for each centre. */
function clientsOf(input: EtcdVariantInput, place: Place, problems: Problems): PlacedClient[] {
  const { clients = [], network } = input;
  const { centres } = network;
  const members = namesOf(input);
  const list = clients.flatMap((client, index): PlacedClient[] => {
    const { centre, endpoint, name } = client;
    if (endpoint !== undefined && endpoint !== ETCD_CLIENT_DEFAULTS.endpoint && !members.includes(endpoint)) {
      const known = [ETCD_CLIENT_DEFAULTS.endpoint, ...members];
      addUnknown(
        place,
        ["clients", index, "endpoint"],
        { what: "a member or nearest", value: endpoint, known },
        problems,
      );
    }
    if (centre === undefined)
      return centres.map((one) => ({ ...client, centre: one, name: `${name}-${one}` }));
    if (!centres.includes(centre)) {
      addUnknown(
        place,
        ["clients", index, "centre"],
        { what: "a centre", value: centre, known: centres },
        problems,
      );
    }
    return [{ ...client, centre }];
  });
  checkUnique(
    list.map(({ name }) => name),
    ["clients"],
    "client",
    place,
    problems,
  );
  checkReaders(clients, list, place, problems);
  return list;
}

function checkReaders(
  input: readonly EtcdClientInput[],
  list: readonly PlacedClient[],
  place: Place,
  problems: Problems,
): void {
  const writers = list.filter(isWriter).map(({ name }) => name);
  for (const [index, client] of input.entries()) {
    const path = ["clients", index];
    if (isWriter(client)) {
      if (client.reads !== undefined) {
        addProblem(
          place,
          [...path, "reads"],
          { message: "expected no reads, because a writer uses its own key" },
          problems,
        );
      }
    } else if (client.reads !== undefined && !writers.includes(client.reads)) {
      addUnknown(
        place,
        [...path, "reads"],
        { what: "a writer", value: client.reads, known: writers },
        problems,
      );
    }
  }
}

function isWriter({ op = ETCD_CLIENT_DEFAULTS.op }: Pick<EtcdClientInput, "op">): boolean {
  return op === "put";
}

const OPS = { put: "put", linearizableRead: "lin", serializableRead: "ser" } as const;

function clientPlan(
  client: PlacedClient,
  host: number,
  clients: readonly PlacedClient[],
  etcd: EtcdModel,
): ClientPlan {
  const { name, op = ETCD_CLIENT_DEFAULTS.op, timeout, every, pause, retryPause, valueSize } = client;
  const key = isWriter(client) ? name : (client.reads ?? clients.find(isWriter)?.name ?? name);
  const nearest = nearestFirst(host, etcd);
  const first = etcd.members.findIndex((member) => member.name === client.endpoint);
  const ordered = first < 0 ? nearest : [first, ...nearest.filter((member) => member !== first)];
  const failover = client.failover ?? ETCD_CLIENT_DEFAULTS.failover;
  return {
    name,
    host,
    op: OPS[op],
    key,
    targets: failover ? ordered : ordered.slice(0, 1),
    pace:
      every === undefined
        ? {
            kind: "sequential",
            pauseUs: variateUs(pause ?? ETCD_CLIENT_DEFAULTS.pause),
            retryPauseUs: durationUs(retryPause ?? ETCD_CLIENT_DEFAULTS.retryPause),
          }
        : { kind: "openLoop", everyUs: variateUs(every) },
    timeoutUs: durationUs(timeout ?? ETCD_CLIENT_DEFAULTS.timeout),
    valueBytes: valueSize === undefined ? undefined : wholeValue(quantityOf(valueSize)),
  };
}

/**
 * Returns the members in the order in which a client on `host` tries them. The initial voting members come
 * first. Members are then sorted by their mean delay from the host, and ties keep the order of the file.
 */
function nearestFirst(host: number, { members, paths }: EtcdModel): MemberNumber[] {
  const rank = (member: MemberNumber): number => {
    const { joinsLater, isLearner, host: to } = members[member] as MemberModel;
    const late = joinsLater === true || isLearner === true ? 1 : 0;
    const path = paths[host]?.[to];
    return late * 1e15 + (path === undefined ? 0 : mean(path.oneWayUs));
  };
  return [...members.keys()].sort((a, b) => rank(a) - rank(b) || a - b);
}

interface LinkInput {
  readonly oneWay?: DistributionSpec | undefined;
  readonly jitter?: string | undefined;
  readonly loss?: number | string | undefined;
}

/**
 * Returns the delay and loss between each pair of hosts, indexed by source host and then by destination host.
 * Later entries of `links` override earlier ones. The host that runs operator commands counts as being in the
 * same centre as every other host.
 */
function pathsOf(
  { network }: EtcdVariantInput,
  hosts: readonly HostModel[],
  memberCount: number,
  place: Place,
  problems: Problems,
): PathModel[][] {
  const within: PathModel = {
    oneWayUs: variateUs(network.withinCentre ?? ETCD_NETWORK_DEFAULTS.withinCentre),
    loss: 0,
  };
  const general = network.betweenCentres ?? {};
  const between = pathModel(general, {}, ["network", "betweenCentres"], place, problems);
  const operator = hosts.length - 1;
  const paths = hosts.map((from, f) =>
    hosts.map((to, t) => (from.centre === to.centre || f === operator || t === operator ? within : between)),
  );
  for (const [index, link] of (network.links ?? []).entries()) {
    const at = ["network", "links", index];
    const path = pathModel(link, general, at, place, problems);
    const ends = link.between ?? [link.link?.from ?? "", link.link?.to ?? ""];
    const [a, b] = ends.map((end, e) => {
      const key = link.between === undefined ? ["link", e === 0 ? "from" : "to"] : ["between", e];
      return hostsNamed(end, network.centres, hosts, memberCount, [...at, ...key], place, problems);
    });
    if (ends[0] === ends[1]) addProblem(place, at, { message: "expected two different ends" }, problems);
    for (const from of a ?? []) {
      for (const to of b ?? []) {
        const row = paths[from];
        const back = paths[to];
        if (row !== undefined) row[to] = path;
        if (link.between !== undefined && back !== undefined) back[from] = path;
      }
    }
  }
  return paths;
}

function pathModel(
  link: LinkInput,
  fallback: LinkInput,
  at: readonly (string | number)[],
  place: Place,
  problems: Problems,
): PathModel {
  const oneWay = link.oneWay ?? fallback.oneWay ?? ETCD_NETWORK_DEFAULTS.oneWay;
  const jitterUs = durationUs(link.jitter ?? fallback.jitter ?? ETCD_NETWORK_DEFAULTS.jitter);
  const loss = fractionOf(link.loss ?? fallback.loss ?? ETCD_NETWORK_DEFAULTS.loss);
  const base = variateUs(oneWay);
  if (jitterUs === 0) return { oneWayUs: base, loss };
  if (base.kind !== "constant") {
    const message = "expected no jitter, because oneWay is already a distribution";
    addProblem(place, [...at, link.jitter === undefined ? "oneWay" : "jitter"], { message }, problems);
    return { oneWayUs: base, loss };
  }
  const oneWayUs: Variate = { kind: "uniform", min: base.value, max: base.value + jitterUs };
  return { oneWayUs, loss };
}

function flagsOf({ etcd = {} }: EtcdVariantInput): Omit<EtcdModel, "hosts" | "paths" | "members" | "costs"> {
  const flags = withDefaults(ETCD_FLAG_DEFAULTS, etcd);
  return {
    heartbeatUs: durationUs(flags.heartbeatInterval),
    electionUs: durationUs(flags.electionTimeout),
    preVote: flags.preVote,
    checkQuorum: flags.checkQuorum,
    readOnlyOption: "safe",
    tickPhase: flags.tickPhase,
    ...compileEtcdVersion(etcd),
    snapshotCatchUpEntries: flags.snapshotCatchUpEntries,
    quotaBytes: wholeValue(quantityOf(flags.quota)),
    strictReconfigCheck: flags.strictReconfigCheck,
    maxLearners: flags.maxLearners,
  };
}

function costsOf({ costs = {} }: EtcdVariantInput): EtcdCosts {
  const { request, fsync, apply, boot } = withDefaults(ETCD_COST_DEFAULTS, costs);
  return {
    requestUs: variateUs(request),
    fsyncUs: variateUs(fsync),
    applyUs: durationUs(apply),
    bootUs: variateUs(boot),
  };
}

function namesOf({ members }: EtcdVariantInput): string[] {
  if (Array.isArray(members)) return members.map(({ name }) => name);
  return Object.entries(members).flatMap(([centre, count]) =>
    numberedMembers(centre, count).map(({ name }) => name),
  );
}

function checkUnique(
  names: readonly string[],
  path: readonly (string | number)[],
  what: string,
  place: Place,
  problems: Problems,
): void {
  const seen = new Set<string>();
  for (const name of names) {
    if (seen.has(name)) {
      addProblem(
        place,
        path,
        { message: `expected each ${what} to have a unique name`, value: name },
        problems,
      );
    }
    seen.add(name);
  }
}
