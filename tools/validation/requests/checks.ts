/** Runs `check` on what was known before an incident. Nothing that was recorded during it reaches this file. */
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import type { CheckResult } from "../../../src/base/check/result.ts";
import { runCheck } from "../../../src/check/check.ts";
import { readCheckInput } from "../../../src/check/input.ts";
import type { TrialResults } from "../../../src/check/trials/types.ts";
import type { CheckSettings } from "../../../src/check/types.ts";
import { userFiles } from "../../../src/experiments/input/files.ts";
import type { KubernetesObject } from "../../../src/kube/api/objects.ts";
import { withTexts } from "../../../src/kube/read/texts.ts";
import { isWorkload, managedBy, subjectOf } from "../../../src/kube/rules/workload-kinds.ts";
import { DEAD_CONNECTION_TIMEOUT } from "../../../src/scenario/defaults.ts";
import { findManifests } from "../../../src/scenario/init/manifests.ts";
import { durationUs } from "../../../src/scenario/scalars.ts";
import { type Recording, recordingFolders, type StandIns, subfolders } from "./recording.ts";

/** A folder of manifests, or the text of one file. */
export type Source = { readonly folder: string } | { readonly text: string };

/** A snapshot has these besides the objects that its manifests had. */
const GENERATED_KINDS = [
  "Pod",
  "ReplicaSet",
  "ControllerRevision",
  "Node",
  "Lease",
  "Namespace",
  "PriorityClass",
];
const INLINE_FILE = "snapshot.json";
/** It is longer than any grace period, which then ends the container. */
const NEVER_STOPS = "24h";

/** The recorded long-lived connections carry plain HTTP, so no port suggests them. */
const WITHOUT_PINGS = [
  { of: "service/*", timeoutUs: durationUs(DEAD_CONNECTION_TIMEOUT), file: "", line: 1 },
];

/** Runs each distinct check once. */
export class Checks {
  readonly #results = new Map<string, CheckResult>();
  readonly #trials = new Map<string, readonly TrialResults[]>();

  /** With `standIns`, the check is given the true timings, as seatrial.yaml would. */
  async run(source: Source, standIns?: StandIns): Promise<CheckResult> {
    const key = JSON.stringify([source, standIns]);
    const known = this.#results.get(key);
    if (known !== undefined) return known;
    const settings = {
      cluster: {},
      objectives: [],
      ...(standIns && { cluster: trueTimings(standIns), connections: WITHOUT_PINGS }),
    };
    const input = readCheckInput(...filesOf(source), { name: "requests", settings, warn: () => {} });
    const options = { out: "", runner: { workers: 0 }, fixes: false, known: this.#trials };
    const { result } = await runCheck(input, options);
    this.#results.set(key, result);
    return result;
  }
}

/**
 * Returns the folder beside the recording that has the same workloads and budgets as its snapshot. Without one, it
 * returns the snapshot's own objects, without their status and without what the cluster generated.
 */
export function manifestsOf({ folder, snapshot }: Pick<Recording, "folder" | "snapshot">): Source {
  const wanted = settingsIn({ text: snapshot });
  const match = subfolders(join(folder, "..")).find(
    (one) => recordingFolders(one).length === 0 && isDeepStrictEqual(settingsIn({ folder: one }), wanted),
  );
  if (match !== undefined) return { folder: match };
  const { items }: { items: { kind: string; status?: unknown }[] } = JSON.parse(snapshot);
  const written = items
    .filter(({ kind }) => !GENERATED_KINDS.includes(kind))
    .map(({ status, ...rest }) => rest);
  return { text: JSON.stringify({ apiVersion: "v1", kind: "List", items: written }) };
}

function trueTimings({ namespace, workloads }: StandIns): CheckSettings["cluster"] {
  const timings = Object.entries(workloads).map(([name, { start, listen, sigterm, stop }]) => ({
    of: `*/${namespace}/${name}`,
    start: `${start}s`,
    listen: `${listen}s`,
    ...{ exit: { stop: "0s" }, graceful: { close: "0s", stop: `${stop}s` }, ignore: { stop: NEVER_STOPS } }[
      sigterm
    ],
  }));
  return { workload: { timings } };
}

function filesOf(source: Source) {
  const paths = ["folder" in source ? source.folder : INLINE_FILE];
  const inline = "text" in source ? [{ path: INLINE_FILE, text: source.text }] : [];
  return [paths, withTexts(userFiles(), "", inline)] as const;
}

/** The parser fills in the defaults, so an object has the same settings before and after the API server stores it. */
function settingsIn(source: Source): Map<string, unknown> {
  const { objects } = findManifests(...filesOf(source));
  const own = objects.filter(({ kind }) => !GENERATED_KINDS.includes(kind));
  return new Map(own.flatMap((object) => settingsOf(object).map((one) => [subjectOf(object), one] as const)));
}

function settingsOf(object: KubernetesObject): object[] {
  if (object.kind === "PodDisruptionBudget")
    return [{ min: object.minAvailable, max: object.maxUnavailable }];
  if (!isWorkload(object)) return [];
  const replicas = "replicas" in object ? object.replicas : undefined;
  // The API server adds a pull policy and an empty securityContext.
  const { security, containers, ...rest } = object.template.spec;
  const spec = { ...rest, containers: containers.map(({ imagePullPolicy, ...container }) => container) };
  return [{ replicas, strategy: managedBy("Deployment", object)?.strategy, spec }];
}
