/** The values of a study that only the user can know. `init` marks them in the file, and the web page asks for them. */

import type { Guess } from "../part.js";
import { GUESSED_PROFILES } from "../table/databases.js";

export const PLACEHOLDER_GROUPS = ["Objectives", "Sites", "Data", "People", "Study"] as const;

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
  },
  damageRto: {
    ...objective("rto", "damage"),
    label: "RTO",
    unit: "minutes",
    help: "how long requests may fail once damaged data is noticed",
  },
  damageRpo: {
    ...objective("rpo", "damage"),
    label: "RPO",
    unit: "minutes",
    help: "the writes that damaged data may cost, counted back from the notice",
  },
  notice: {
    group: "Objectives",
    label: "Time until the notice",
    unit: "minutes",
    help: "how long damaged data goes unnoticed",
    fields: ["failures[].unnoticedFor"],
  },
  timeout: {
    group: "Objectives",
    label: "Timeout",
    unit: "seconds",
    help: "the time after which users give up",
    fields: ["workload.traffic[].timeout"],
  },
  slowdown: {
    group: "Objectives",
    label: "Slowdown",
    unit: "times",
    help: "how many times longer the links of a slow centre take",
    fields: ["failures[].latency"],
  },
  nodes: {
    group: "Sites",
    label: "Nodes",
    unit: "nodes",
    help: "the worker nodes in each centre",
    fields: [`${POOL}.count`],
  },
  cpu: {
    group: "Sites",
    label: "CPU",
    unit: "cores",
    help: "what one node can give to pods",
    fields: [`${POOL}.allocatable.cpu`],
  },
  memory: {
    group: "Sites",
    label: "Memory",
    unit: "GiB",
    help: "what one node can give to pods",
    fields: [`${POOL}.allocatable.memory`],
  },
  price: {
    group: "Sites",
    label: "Price",
    unit: "per hour",
    help: "one node, in your currency",
    fields: [`${POOL}.price`],
  },
  delay: {
    group: "Sites",
    label: "Delay",
    unit: "ms",
    help: "half the ping time; about 1ms for 130 km",
    fields: ["topology.links[].oneWay"],
  },
  bfdInterval: {
    group: "Sites",
    label: "BFD interval",
    unit: "ms",
    help: "how often the routers check a link; without BFD, their hello interval",
    fields: ["topology.routing.bfd.interval"],
  },
  bfdMultiplier: {
    group: "Sites",
    label: "BFD multiplier",
    unit: "times",
    help: "the missed checks after which they reroute",
    fields: ["topology.routing.bfd.multiplier"],
  },
  ttl: {
    group: "Sites",
    label: "DNS TTL",
    unit: "seconds",
    help: "how long users keep the address of a failed centre",
    fields: ["network.entryPoints[].ttl"],
  },
  checkInterval: {
    group: "Sites",
    label: "DNS health check interval",
    unit: "seconds",
    help: "how often global DNS checks each centre",
    fields: ["network.entryPoints[ttl].check.every"],
  },
  checkFailures: {
    group: "Sites",
    label: "DNS failure threshold",
    unit: "times",
    help: "the failed checks after which it removes the centre",
    fields: ["network.entryPoints[ttl].check.failures"],
  },
  controlPlanePrice: {
    group: "Sites",
    label: "Price of a control plane node",
    unit: "per hour",
    help: "the hourly price of a machine with etcd and an API server",
    fields: ["controlPlane.price"],
  },
  busy: {
    group: "Sites",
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
    fields: ["applications.rules[].profile"],
    isIn: ({ profile }) => GUESSED_PROFILES.includes(String(profile)),
  },
  mode: {
    group: "Data",
    label: "Replication",
    unit: ["async", "semiSync", "sync"],
    help: "with sync, the nearest replica confirms each write; semiSync is sync with a timeout",
    fields: ["applications.rules[].replication.mode"],
  },
  lag: {
    group: "Data",
    label: "Replication lag",
    unit: "seconds",
    help: "how far a replica that confirms no writes is behind",
    fields: ["applications.rules[].replication.lag"],
  },
  size: {
    group: "Data",
    label: "Size",
    unit: "GB",
    help: "the size of one member's data",
    fields: ["data[].size"],
  },
  copyRate: {
    group: "Data",
    label: "Copy rate",
    unit: "Gbit/s",
    help: "how fast the data is copied to a new member",
    fields: ["data[].copyRate"],
  },
  backupInterval: {
    group: "Data",
    label: "Backup interval",
    unit: "minutes",
    help: "the time between two backups, or two archived logs",
    fields: ["data[].backup.every"],
  },
  restore: {
    group: "Data",
    label: "Time to restore",
    unit: "minutes",
    help: "the time to restore a backup",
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
    fields: ["data[].backup.protected"],
  },
  decide: {
    group: "People",
    label: "Time to decide",
    unit: "minutes",
    help: "the time from the failure until people declare a disaster",
    fields: ["actors[].after"],
  },
  fence: {
    group: "People",
    label: "Time to fence",
    unit: "minutes",
    help: "the time to fence etcd or one store",
    fields: ["actors[].do[fence].duration"],
  },
  etcd: {
    group: "People",
    label: "Time to restore etcd",
    unit: "minutes",
    help: "the time to restore etcd from a surviving member",
    fields: ["actors[].do[forceNewCluster].duration"],
  },
  promote: {
    group: "People",
    label: "Time to promote a store",
    unit: "minutes",
    help: "the time for each promotion or forced quorum",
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
