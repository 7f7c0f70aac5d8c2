/** Finds and reads recordings of requests. tools/recordings/requests-1.34/README.md describes the format. */
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { gunzipSync } from "node:zlib";
import { z } from "zod";
import { BadInput } from "../../../src/experiments/input/bad-input.ts";
import { placeOf } from "../../../src/kube/read/snapshot.ts";
import { NO_FILES, withTexts } from "../../../src/kube/read/texts.ts";
import { findManifests } from "../../../src/scenario/init/manifests.ts";

const STAND_INS_FILE = "stand-ins.json";
const REQUEST_COLUMNS = "second,service,connection,clientZone,sent,refused,timeout,reset,http5xx";

const seconds = z.number().nonnegative();

const summary = z.object({
  sent: z.number(),
  failed: z.number(),
  downSeconds: seconds.default(0),
  degradedSeconds: seconds.default(0),
  failedShare: z.number().default(0),
  failingAtEnd: z.boolean().default(false),
  episodes: z.array(z.tuple([z.number(), z.number()])).default([]),
});

const truthSchema = z.object({
  incident: z.string(),
  seconds,
  actions: z.array(z.tuple([z.number(), z.string(), z.string()])).min(1),
  readyBefore: z.record(z.string(), z.array(z.string())),
  services: z
    .record(
      z.string(),
      z.object({ new: summary, keepAlive: summary.optional(), longLived: summary.optional() }),
    )
    .refine((services) => Object.keys(services).length > 0, { error: "expected at least one Service" }),
});

const eventsSchema = z.array(z.tuple([z.number(), z.string(), z.string(), z.unknown()]));

const standInsSchema = z.object({
  namespace: z.string(),
  workloads: z.record(
    z.string(),
    z.object({
      start: seconds,
      listen: seconds,
      sigterm: z.enum(["exit", "graceful", "ignore"]),
      stop: seconds.default(0),
      calls: z.union([z.string().transform((one) => [one]), z.array(z.string())]).default([]),
    }),
  ),
});

export type Truth = z.infer<typeof truthSchema>;
export type StandIns = z.infer<typeof standInsSchema>;

/** The kinds are those of the trials that stand for the incident. `apply` rolls out the manifests of another folder. */
export type Incident =
  | { readonly kind: "zoneOutage" | "zonePartition" | "nodeFailure"; readonly target: string }
  | { readonly kind: "drain" | "rollout"; readonly targets: readonly string[] }
  | { readonly kind: "apply"; readonly folder: string };

/** The requests that the clients of one zone sent to one Service in one second. */
export interface RequestRow {
  readonly second: number;
  readonly service: string;
  readonly connection: string;
  readonly clientZone: string;
  readonly sent: number;
  readonly failed: number;
  /** The part of `failed` that a pod or kube-proxy refused or reset. */
  readonly rejected: number;
}

export interface Recording {
  readonly folder: string;
  readonly incident: Incident;
  readonly truth: Truth;
  readonly events: z.infer<typeof eventsSchema>;
  readonly requests: readonly RequestRow[];
  readonly standIns: StandIns;
  /** The text of `snapshot.json`. */
  readonly snapshot: string;
  readonly zoneByNode: ReadonlyMap<string, string>;
}

/** Returns the folder itself if it is a recording, or else the recordings at any depth below it. */
export function recordingFolders(folder: string): string[] {
  if (hasFile(folder, "truth.json") || hasFile(folder, "requests.csv")) return [folder];
  return subfolders(folder).flatMap(recordingFolders);
}

export function subfolders(folder: string): string[] {
  const isFolder = (path: string): boolean => existsSync(path) && statSync(path).isDirectory();
  if (!isFolder(folder)) throw new BadInput([`${folder}: expected a folder`]);
  return readdirSync(folder)
    .sort()
    .map((name) => join(folder, name))
    .filter(isFolder);
}

export function readRecording(folder: string): Recording {
  const truth = readJson(folder, "truth.json", truthSchema);
  const snapshot = readText(folder, "snapshot.json");
  const zoneByNode = zonesOfNodes(join(folder, "snapshot.json"), snapshot);
  const incident = incidentOf(folder, truth, zoneByNode);
  if ("target" in incident && ![...zoneByNode].flat().includes(incident.target))
    throw new BadInput([
      `${join(folder, "truth.json")}: expected a node or zone of the snapshot, got "${incident.target}"`,
    ]);
  return {
    folder,
    incident,
    truth,
    events: readJson(folder, "events.json", eventsSchema),
    requests: readRequests(folder),
    standIns: readStandIns(folder, truth),
    snapshot,
    zoneByNode,
  };
}

function incidentOf(
  folder: string,
  { incident, actions }: Truth,
  zoneByNode: Recording["zoneByNode"],
): Incident {
  const [kind, argument = ""] = incident.split(":");
  const targetsOf = (verb: string): string[] => {
    const targets = actions.flatMap(([, target, what]) => (what.startsWith(verb) ? target : []));
    if (targets.length > 0) return [...new Set(targets)];
    throw new BadInput([`${join(folder, "truth.json")}: expected an action "${verb}" for "${incident}"`]);
  };
  switch (kind) {
    case "outage":
      return { kind: "zoneOutage", target: argument };
    case "partition":
      return { kind: "zonePartition", target: argument };
    case "node":
      return { kind: "nodeFailure", target: actions.find(([, name]) => zoneByNode.has(name))?.[1] ?? "" };
    case "drain":
    case "upgrade":
      return { kind: "drain", targets: targetsOf("drain") };
    case "rollout":
      return { kind: "rollout", targets: targetsOf("rollout") };
    case "apply":
      return { kind: "apply", folder: join(folder, "..", argument) };
    default:
      throw new BadInput([
        `${join(folder, "truth.json")}: expected the incident outage, partition, node, drain, upgrade, rollout or apply, got "${incident}"`,
      ]);
  }
}

/** The file is in the recording's folder, or in the nearest one above it. */
function readStandIns(recording: string, { services }: Truth): StandIns {
  let folder = resolve(recording);
  while (!hasFile(folder, STAND_INS_FILE) && folder !== dirname(folder)) folder = dirname(folder);
  if (!hasFile(folder, STAND_INS_FILE))
    throw new BadInput([`${recording}: expected ${STAND_INS_FILE} in this folder or above it`]);
  const standIns = readJson(folder, STAND_INS_FILE, standInsSchema);
  const missing = Object.keys(services).filter((name) => standIns.workloads[name] === undefined);
  if (missing.length === 0) return standIns;
  throw new BadInput([`${join(folder, STAND_INS_FILE)}: expected the workloads ${missing.join(", ")}`]);
}

function readRequests(folder: string): RequestRow[] {
  const path = join(folder, "requests.csv");
  const [header, ...lines] = readText(folder, "requests.csv").trimEnd().split(/\r?\n/);
  if (header !== REQUEST_COLUMNS)
    throw new BadInput([`${path}:1: expected the columns ${REQUEST_COLUMNS}, got "${header}"`]);
  return lines.map((line, index) => {
    const [second, service = "", connection = "", clientZone = "", ...counts] = line.split(",");
    const [sent = 0, refused = 0, timeout = 0, reset = 0, http5xx = Number.NaN] = counts.map(Number);
    const failed = refused + timeout + reset + http5xx;
    if (Number.isNaN(Number(second) + sent + failed))
      throw new BadInput([`${path}:${index + 2}: expected a second and five counts, got "${line}"`]);
    return {
      second: Number(second),
      service,
      connection,
      clientZone,
      sent,
      failed,
      rejected: refused + reset,
    };
  });
}

function zonesOfNodes(path: string, text: string): Map<string, string> {
  const { objects, errors } = findManifests([path], withTexts(NO_FILES, "", [{ path, text }]));
  if (errors.length > 0) throw new BadInput(errors);
  const nodes = objects.filter((object) => object.kind === "Node");
  return new Map(nodes.map((node) => [node.metadata.name, placeOf(node).zone]));
}

function readJson<Value>(folder: string, name: string, schema: z.ZodType<Value>): Value {
  const [path, text] = [join(folder, name), readText(folder, name)];
  let data: unknown;
  try {
    data = JSON.parse(text);
  } catch (error) {
    throw new BadInput([`${path}: expected JSON (${String(error)})`]);
  }
  const parsed = schema.safeParse(data);
  if (parsed.success) return parsed.data;
  throw new BadInput(
    parsed.error.issues.map((issue) => `${path}: ${issue.path.join(".")}: ${issue.message}`),
  );
}

function hasFile(folder: string, name: string): boolean {
  return [name, `${name}.gz`].some((one) => existsSync(join(folder, one)));
}

/** Reads a file, or its gzipped form if only that exists. */
function readText(folder: string, name: string): string {
  const path = join(folder, name);
  try {
    return (existsSync(path) ? readFileSync(path) : gunzipSync(readFileSync(`${path}.gz`))).toString("utf8");
  } catch {
    throw new BadInput([`${folder}: expected a readable ${name} or ${name}.gz`]);
  }
}
