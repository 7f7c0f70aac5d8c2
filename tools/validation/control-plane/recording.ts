/**
 * A recorded timeline of a real control plane, read from its file: what was set up, what was done to it, what was seen.
 * Times are milliseconds from the start of the recording.
 */

/** `[ms, kind, name, what, detail]`, as a watching client noted it. */
export interface TimelineRow {
  readonly ms: number;
  readonly kind: string;
  readonly name: string;
  readonly what: string;
  readonly detail: unknown;
}

export interface Crash {
  readonly ms: number;
  readonly node: string;
  readonly lastRenewMs: number;
  readonly lastStatusMs: number;
}

export interface Recovery {
  readonly ms: number;
  readonly node: string;
  /** `restart`: the kubelet starts anew; `partition-heal`: its old loops go on. */
  readonly mode: "restart" | "partition-heal";
}

/** Something that was done to the cluster. */
export interface Act {
  readonly ms: number;
  /** What it was done to. */
  readonly name: string;
  readonly what: string;
  readonly detail: unknown;
}

export interface Recording {
  readonly name: string;
  readonly family: string;
  /** Zone name → nodes, named `<zone>-<two digits>`. */
  readonly zones: ReadonlyMap<string, number>;
  readonly replicas: number;
  /** tolerationSeconds of the Deployment's pods; undefined: admission's default. */
  readonly tolerationSeconds: number | undefined;
  /** Flag without dashes → value. */
  readonly controllerManagerFlags: ReadonlyMap<string, string>;
  readonly schedulerFlags: ReadonlyMap<string, string>;
  readonly startDelayMs: number;
  readonly terminationMs: number;
  readonly crashes: readonly Crash[];
  readonly recoveries: readonly Recovery[];
  /** Everything else that was done, in order. */
  readonly acts: readonly Act[];
  /** How many processes of each there were. */
  readonly instances: { readonly controllerManager: number; readonly scheduler: number };
  /** Leaders were killed with SIGTERM, not SIGKILL. */
  readonly killedInOrder: boolean;
  /** A process that ended was started again after this; undefined: by hand. */
  readonly supervisorRestartMs: number | undefined;
  /** Highest load of the machine in its last minute. */
  readonly loadMax: number;
  readonly endMs: number;
  readonly timeline: readonly TimelineRow[];
}

/** Why a file cannot be compared. */
export class UnusableRecording extends Error {
  override readonly name = "UnusableRecording";
}

/** What the script noted, and did not do. */
const OBSERVED = ["up", "ready", "t0", "rolled", "done"];

/** Reads a recording; throws {@link UnusableRecording} with what was expected. */
export function readRecording(text: string): Recording {
  const data = jsonOf(text);
  const file = fieldsOf(data, "the file");
  const parameters = fieldsOf(file.parameters, "parameters");
  const kubelet = fieldsOf(file.fake_kubelet, "fake_kubelet");
  const timeline = rowsOf(file.timeline);
  const crashes: Crash[] = [];
  const recoveries: Recovery[] = [];
  const acts: Act[] = [];
  for (const row of timeline) {
    if (row.kind !== "inj") continue;
    if (row.what === "crash") crashes.push(crashOf(row));
    else if (row.what === "recover") recoveries.push(recoveryOf(row));
    else if (!OBSERVED.includes(row.what) && row.name !== "roles") acts.push(row);
  }
  const tolerated = parameters.tol;
  return {
    name: textOf(file.case, "case"),
    family: textOf(file.family, "family"),
    zones: parameters.zones === undefined ? zonesSeen(timeline) : zonesGiven(parameters.zones),
    replicas:
      parameters.replicas === undefined
        ? replicasSeen(timeline)
        : numberOf(parameters.replicas, "parameters.replicas"),
    tolerationSeconds: tolerated === undefined ? undefined : numberOf(tolerated, "parameters.tol"),
    controllerManagerFlags: flagsOf(file.kcm_flags),
    schedulerFlags: flagsOf(file.scheduler_flags),
    startDelayMs: numberOf(kubelet.start_delay_ms, "fake_kubelet.start_delay_ms"),
    terminationMs: numberOf(kubelet.termination_ms, "fake_kubelet.termination_ms"),
    crashes,
    recoveries,
    acts,
    instances: {
      controllerManager: numberOf(file.kcm_instances ?? 1, "kcm_instances"),
      scheduler: numberOf(file.scheduler_instances ?? 1, "scheduler_instances"),
    },
    killedInOrder: parameters.sig === "SIGTERM",
    supervisorRestartMs:
      file.supervisor_restart_ms === null || file.supervisor_restart_ms === undefined
        ? undefined
        : numberOf(file.supervisor_restart_ms, "supervisor_restart_ms"),
    loadMax: numberOf(fieldsOf(file.machine_load ?? {}, "machine_load").max ?? 1, "machine_load.max"),
    endMs: timeline.reduce((latest, row) => Math.max(latest, row.ms), 0),
    timeline,
  };
}

function zonesGiven(data: unknown): Map<string, number> {
  return new Map(
    Object.entries(fieldsOf(data, "parameters.zones")).map(([zone, nodes]) => [
      zone,
      numberOf(nodes, `parameters.zones.${zone}`),
    ]),
  );
}

/** Zones by the names of their nodes, in the order of those names. */
function zonesSeen(timeline: readonly TimelineRow[]): Map<string, number> {
  const nodes = timeline.filter(({ kind, what }) => kind === "node" && what === "created");
  if (nodes.length === 0) throw new UnusableRecording("expected parameters.zones, or nodes that are created");
  const zones = new Map<string, number>();
  for (const { name } of [...nodes].sort((a, b) => (a.name < b.name ? -1 : 1))) {
    const zone = name.slice(0, name.lastIndexOf("-"));
    zones.set(zone, Math.max(zones.get(zone) ?? 0, Number(name.slice(zone.length + 1)) + 1));
  }
  return zones;
}

/** Pods that were there when the recording says that the Deployment was ready. */
function replicasSeen(timeline: readonly TimelineRow[]): number {
  const ready = timeline.find(({ kind, what }) => kind === "inj" && what === "ready");
  return numberOf(fieldsOf(ready?.detail, "the moment at which the Deployment was ready").n, "its pods");
}

export function jsonOf(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    throw new UnusableRecording(`expected JSON: ${error instanceof Error ? error.message : "unreadable"}`);
  }
}

export function rowsOf(data: unknown): TimelineRow[] {
  if (!Array.isArray(data)) throw new UnusableRecording("expected timeline to be a list");
  return data.map((row: unknown, index) => {
    if (!Array.isArray(row)) throw new UnusableRecording(`expected timeline[${index}] to be a list`);
    const [ms, kind, name, what, detail] = row as unknown[];
    return {
      ms: numberOf(ms, `timeline[${index}][0]`),
      kind: textOf(kind, `timeline[${index}][1]`),
      name: String(name),
      what: String(what),
      detail,
    };
  });
}

function crashOf(row: TimelineRow): Crash {
  const detail = fieldsOf(row.detail, `the crash of ${row.name}`);
  return {
    ms: row.ms,
    node: row.name,
    lastRenewMs: numberOf(detail.last_renew, `last_renew of ${row.name}`),
    lastStatusMs: numberOf(detail.last_status, `last_status of ${row.name}`),
  };
}

function recoveryOf(row: TimelineRow): Recovery {
  const mode = row.detail;
  if (mode !== "restart" && mode !== "partition-heal") {
    throw new UnusableRecording(`expected ${row.name} to recover by "restart" or "partition-heal"`);
  }
  return { ms: row.ms, node: row.name, mode };
}

export function flagsOf(data: unknown): Map<string, string> {
  const flags = new Map<string, string>();
  for (const flag of Array.isArray(data) ? (data as unknown[]) : []) {
    const [, name, value] = /^--([^=]+)=(.*)$/.exec(String(flag)) ?? [];
    if (name === undefined || value === undefined) {
      throw new UnusableRecording(`expected a flag "--name=value", not ${JSON.stringify(flag)}`);
    }
    flags.set(name, value);
  }
  return flags;
}

export function fieldsOf(data: unknown, what: string): Readonly<Record<string, unknown>> {
  if (typeof data !== "object" || data === null || Array.isArray(data)) {
    throw new UnusableRecording(`expected ${what} to have fields`);
  }
  return data as Readonly<Record<string, unknown>>;
}

export function numberOf(data: unknown, what: string): number {
  if (typeof data !== "number" || !Number.isFinite(data)) {
    throw new UnusableRecording(`expected ${what} to be a number`);
  }
  return data;
}

export function textOf(data: unknown, what: string): string {
  if (typeof data !== "string") throw new UnusableRecording(`expected ${what} to be a text`);
  return data;
}
