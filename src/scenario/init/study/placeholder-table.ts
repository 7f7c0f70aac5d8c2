/** The values of a study that only the user can know. `init` marks them in the file, and the web page asks for them. */

import { valueAt } from "../../../base/units/plain-data.ts";
import type { Guess } from "../part.ts";
import { GUESSED_PROFILES } from "../table/databases.ts";

export const PLACEHOLDER_GROUPS = [
  "Study",
  "Objectives",
  "Nodes",
  "Data",
  "People",
  "Load",
  "Timers",
] as const;

/** The unit of a plain number, and the suffix that it then gets in the file. Without one, it stays a number. */
export const UNITS = {
  days: "d",
  minutes: "m",
  seconds: "s",
  ms: "ms",
  cores: "",
  GiB: "Gi",
  GB: "GB",
  "Gbit/s": "Gbit/s",
  "%": "%",
  "per second": "/s",
  nodes: undefined,
  times: undefined,
  "per hour": undefined,
  text: undefined,
} as const;

export interface Placeholder {
  readonly group: (typeof PLACEHOLDER_GROUPS)[number];
  readonly label: string;
  /** A list holds the possible values. */
  readonly unit: keyof typeof UNITS | readonly string[];
  /** What the user should enter. It is the comment in the file, and the help in the form. */
  readonly help: string;
  /** It replaces `help` in the form, where the label and the row say the rest. */
  readonly hint?: string;
  /** The form also offers the field where the file leaves it out. */
  readonly isOptional?: true;
  /** Patterns as in `spec.assumptions`. */
  readonly fields: readonly [Field, ...Field[]];
  /** Selects among the mappings that have the field. */
  readonly isIn?: (parent: Readonly<Record<string, unknown>>) => boolean;
}

type Field = NonNullable<Guess["field"]>;

/** The name of the failure that every study of damaged data has. */
export const RANSOMWARE = "ransomware";

const POOL = "topology.sites[].centres[].nodePools[]";

export const PLACEHOLDERS = {
  rto: {
    ...objective("rto", "ordinary"),
    label: "RTO",
    unit: "minutes",
    help: "how long requests may fail",
  },
  rpo: {
    ...objective("rpo", "ordinary"),
    label: "RPO",
    unit: "seconds",
    help: "the writes that may be lost",
    hint: "how much of the latest data may be lost",
  },
  disasterRto: {
    ...objective("rto", "disaster"),
    label: "RTO",
    unit: "minutes",
    help: "how long requests may fail in a disaster",
  },
  disasterRpo: {
    ...objective("rpo", "disaster"),
    label: "RPO",
    unit: "seconds",
    help: "the writes that a disaster may lose",
    hint: "how much of the latest data may be lost",
  },
  damageRto: {
    ...objective("rto", "damage"),
    label: "RTO",
    unit: "minutes",
    help: "how long requests may fail once damaged data is noticed",
    hint: "how long requests may fail, from the notice",
  },
  damageRpo: {
    ...objective("rpo", "damage"),
    label: "RPO",
    unit: "minutes",
    help: "the writes that damaged data may cost, counted back from the notice",
    hint: "how much data may be lost, back from the notice",
  },
  notice: {
    group: "Objectives",
    label: "Time to notice",
    unit: "minutes",
    help: "how long damaged data goes unnoticed",
    fields: ["failures[].unnoticedFor"],
  },
  attack: {
    group: "Objectives",
    label: "Ransomware reaches the backups",
    unit: ["true", "false"],
    help: "whether the attacker also destroys every backup that is not protected",
    fields: ["failures[].destroysBackups"],
  },
  timeout: {
    group: "Objectives",
    label: "Users' timeout",
    unit: "seconds",
    help: "the time after which users give up",
    hint: "a slower response counts as failed",
    fields: ["workload.traffic[].timeout"],
    isOptional: true,
  },
  slowdown: {
    group: "Timers",
    label: "Slowdown",
    unit: "times",
    help: "how many times longer the links of a slow centre take",
    fields: ["failures[].latency"],
  },
  nodes: {
    group: "Nodes",
    label: "Workers",
    unit: "nodes",
    help: "the worker nodes in each centre",
    hint: "in each centre",
    fields: [`${POOL}.count`],
  },
  cpu: {
    group: "Nodes",
    label: "CPU",
    unit: "cores",
    help: "what one node can give to pods",
    hint: "allocatable, of one node",
    fields: [`${POOL}.allocatable.cpu`],
  },
  memory: {
    group: "Nodes",
    label: "Memory",
    unit: "GiB",
    help: "what one node can give to pods",
    hint: "allocatable, of one node",
    fields: [`${POOL}.allocatable.memory`],
  },
  price: {
    group: "Nodes",
    label: "Price",
    unit: "per hour",
    help: "one node, in your currency",
    hint: "of one node",
    fields: [`${POOL}.price`],
  },
  delay: {
    group: "Timers",
    label: "One-way delay",
    unit: "ms",
    help: "half the ping time; about 1ms for 130 km",
    fields: ["topology.links[].oneWay"],
  },
  bfdInterval: {
    group: "Timers",
    label: "BFD interval",
    unit: "ms",
    help: "how often the routers check a link; without BFD, their hello interval",
    fields: ["topology.routing.bfd.interval"],
  },
  bfdMultiplier: {
    group: "Timers",
    label: "BFD multiplier",
    unit: "times",
    help: "the missed checks after which they reroute",
    fields: ["topology.routing.bfd.multiplier"],
  },
  ttl: {
    group: "Timers",
    label: "DNS TTL",
    unit: "seconds",
    help: "how long users keep the address of a failed centre",
    fields: ["network.entryPoints[].ttl"],
  },
  checkInterval: {
    group: "Timers",
    label: "DNS health check interval",
    unit: "seconds",
    help: "how often global DNS checks each centre",
    fields: ["network.entryPoints[ttl].check.every"],
  },
  checkFailures: {
    group: "Timers",
    label: "DNS failure threshold",
    unit: "times",
    help: "the failed checks after which it removes the centre",
    fields: ["network.entryPoints[ttl].check.failures"],
  },
  controlPlanePrice: {
    group: "Nodes",
    label: "Price of a control plane node",
    unit: "per hour",
    help: "the hourly price of a machine with etcd and an API server",
    hint: "it runs etcd and an API server",
    fields: ["controlPlane.price"],
  },
  requests: {
    group: "Load",
    label: "Requests",
    unit: "per second",
    help: "from each site, to each service that users call",
    fields: ["workload.traffic[].from"],
  },
  busy: {
    group: "Load",
    label: "CPU utilisation",
    unit: "%",
    help: "the part of their CPU requests that the pods use",
    fields: ["workload.load[].busy"],
    isIn: ({ of }) => of === undefined,
  },
  profile: {
    group: "Data",
    label: "Product",
    unit: GUESSED_PROFILES,
    help: 'how the store replicates; if it holds no data, write stateless in a column "profile" of the table',
    hint: "it decides how the store fails over",
    fields: ["applications.rules[].profile"],
    isIn: ({ profile }) => GUESSED_PROFILES.includes(String(profile)),
  },
  mode: {
    group: "Data",
    label: "Replication",
    unit: ["async", "semiSync", "sync"],
    help: "with sync, the nearest replica confirms each write; semiSync is sync with a timeout",
    hint: "whether a write waits for a replica",
    fields: ["applications.rules[].replication.mode"],
  },
  lag: {
    group: "Timers",
    label: "Replication lag",
    unit: "seconds",
    help: "how far a replica that confirms no writes is behind",
    fields: ["applications.rules[].replication.lag", "data[].acrossClusters.lag"],
  },
  size: {
    group: "Data",
    label: "Size",
    unit: "GB",
    help: "the size of one member's data",
    hint: "of one member's data",
    fields: ["data[].size"],
  },
  writes: {
    group: "Data",
    label: "Writes",
    unit: "per second",
    help: "to count those that are lost",
    fields: ["data[].writes"],
  },
  copyRate: {
    group: "Timers",
    label: "Copy rate",
    unit: "Gbit/s",
    help: "how fast the data is copied to a new member",
    fields: ["data[].copyRate"],
  },
  backupInterval: {
    group: "Data",
    label: "Interval",
    unit: "minutes",
    help: "the time between two backups, or two archived logs",
    hint: "between two backups",
    fields: ["data[].backup.every"],
  },
  restore: {
    group: "Data",
    label: "Time to restore",
    unit: "minutes",
    help: "the time to restore a backup",
    hint: "of one backup",
    fields: ["data[].backup.restore"],
  },
  replay: {
    group: "Data",
    label: "Time to replay",
    unit: "minutes",
    help: "the time to replay the archived log from one backup to the next",
    fields: ["data[].backup.pointInTime.replay"],
  },
  rollForward: {
    group: "Data",
    label: "Time to roll forward",
    unit: "minutes",
    help: "the time to roll the delayed replica forward, and make it serve",
    fields: ["data[].delayedReplica.restore"],
  },
  retention: {
    group: "Data",
    label: "Retention",
    unit: "days",
    help: "how long a backup is kept",
    fields: ["data[].backup.retention"],
  },
  protection: {
    group: "Data",
    label: "Protected",
    unit: ["false", "true"],
    help: "whether the backups are immutable or offline, so that ransomware cannot destroy them",
    hint: "immutable or offline",
    fields: ["data[].backup.protected"],
  },
  decide: {
    group: "People",
    label: "Time to decide",
    unit: "minutes",
    help: "the time from the failure until people declare a disaster",
    hint: "from the failure until a disaster is declared",
    fields: ["actors[].after"],
    isIn: (actor) => !restoresData(actor),
  },
  decideOnRestore: {
    group: "People",
    label: "Time to decide",
    unit: "minutes",
    help: "the time from the notice until the restore starts",
    fields: ["actors[].after"],
    isIn: restoresData,
  },
  fence: {
    group: "People",
    label: "Time to fence",
    unit: "minutes",
    help: "the time to fence etcd or one store",
    hint: "to shut out the lost members of etcd or of one store",
    fields: ["actors[].do[fence].duration"],
  },
  etcd: {
    group: "People",
    label: "Time to restore etcd",
    unit: "minutes",
    help: "the time to restore etcd from a surviving member",
    hint: "from a surviving member",
    fields: ["actors[].do[forceNewCluster].duration"],
  },
  promote: {
    group: "People",
    label: "Time to promote a store",
    unit: "minutes",
    help: "the time for each promotion or forced quorum",
    hint: "for each store, one after another",
    fields: ["actors[].do[promoteReplica].duration", "actors[].do[forceQuorum].duration"],
  },
  relax: {
    group: "People",
    label: "Time to relax replication",
    unit: "minutes",
    help: "the time to let a promoted primary write without a replica",
    fields: ["actors[].do[relaxReplication].duration"],
  },
} as const satisfies Readonly<Record<string, Placeholder>>;

function restoresData({ when }: Readonly<Record<string, unknown>>): boolean {
  return valueAt(when, ["dataDamaged"]) !== undefined;
}

type Severity = "ordinary" | "disaster" | "damage";

function objective(metric: string, severity: Severity) {
  const isIn: NonNullable<Placeholder["isIn"]> = (item) =>
    item.metric === metric && item.under !== undefined && severityOf([item.under].flat()) === severity;
  return { group: "Objectives", fields: ["objectives[].atMost"], isIn } as const;
}

/** In a study, a disaster is whatever the objectives for the loss of a node and for damaged data leave out. */
function severityOf(under: readonly unknown[]): Severity {
  if (under.includes("anyNode")) return "ordinary";
  return under.includes(RANSOMWARE) ? "damage" : "disaster";
}
