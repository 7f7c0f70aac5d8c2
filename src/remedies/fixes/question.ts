/** A fix changes the design, and never the question. This lists the fields that state the question, so that a fix which edits one is a fault. */
import { isDeepEqual, valueAt } from "../../base/units/plain-data.ts";
import { parseQuantity } from "../../base/units/quantity.ts";
import { formatPath } from "../../kube/read/field.ts";
import type { Mapping } from "../../kube/read/operators/manifest.ts";
import type { YamlPath } from "../../kube/read/yaml-document.ts";
import type { Edit } from "../manifests/edits.ts";
import { itemsAt } from "../workloads/remedy.ts";
import type { EditedFiles } from "./files.ts";
import { renamed, renamesIn } from "./renames.ts";

/** Below the scenario's `spec`. `*` stands for each item of a list. */
const QUESTION: readonly (readonly string[])[] = [
  ...[
    "objectives",
    "requirements",
    "failures",
    "providerOutage",
    "linksAfterPower",
    "horizon",
    "warmUp",
    "seed",
    "replications",
  ],
  ...[
    "isolation",
    "kubelet.imagePull",
    "kubelet.pullsAtFullSpeed",
    "assumptions",
    "applications.detect",
    "applications.without",
    "data.*.cache",
    "data.*.writes",
  ],
  ...["traffic", "defaultTraffic", "calls", "load", "timings", "placement", "arrivals", "traces"].map(
    (field) => `workload.${field}`,
  ),
  ...["actors.*.when", "actors.*.at", "actors.*.after"],
].map((path) => path.split("."));

/** People measure these times, so a fix keeps those that the scenario states. It may add a copy, and says which times it assumes. */
const MEASURED_TIMES: readonly (readonly string[])[] = [
  ...["data.*.backup", "data.*.backup.*"].flatMap((backup) => [
    `${backup}.restore`,
    `${backup}.pointInTime.replay`,
  ]),
  "data.*.delayedReplica.restore",
].map((path) => path.split("."));

const CONNECTION_SETTINGS = ["connectionLifetime", "deadConnectionTimeout"];

/**
 * How the application is written is part of the design, although the entries of these lists state it. None of these fields
 * removes a request, or turns a failure into a success. The timeout and the retries of users outside the cluster would,
 * because they decide when a request has failed.
 */
const DESIGN_FIELDS: Readonly<Record<string, (entry: Mapping) => readonly string[]>> = {
  "workload.calls": () => [...CONNECTION_SETTINGS, "retries", "timeout", "probes"],
  "workload.traffic": ({ inCluster }) => [...CONNECTION_SETTINGS, ...(inCluster === true ? ["retries"] : [])],
  "workload.load": () => ["queue"],
  "workload.timings": () => ["stop"],
};

/** Returns the first field of the question that the edits change, or undefined. */
export function changedQuestion(before: EditedFiles, edits: readonly Edit[]): string | undefined {
  const requests = edits.find((edit) => lowersResources(before, edit));
  if (requests !== undefined) return `the resources of ${requests.object}`;
  const judged = edits.filter((edit) => !statesKeptConnections(before, edit));
  const [old, now] = [renamed(before.field([]), renamesIn(edits)), before.with(judged).field([])];
  const stated = before.original.field([]);
  const times = MEASURED_TIMES.flatMap((pattern) => pathsIn(stated, pattern)).filter(
    (path) => valueAt(stated, path) !== undefined,
  );
  const changed = [...QUESTION.flatMap((pattern) => pathsIn(old, pattern)), ...times].find(
    (path) => !isDeepEqual(questionAt(old, path), questionAt(now, path)),
  );
  return changed && formatPath(changed);
}

function questionAt(data: unknown, path: YamlPath): unknown {
  const value = valueAt(data, path);
  const designFieldsOf = DESIGN_FIELDS[path.join(".")];
  if (designFieldsOf === undefined) return value;
  return itemsAt(data, path).flatMap((entry) => {
    const members = Object.entries(entry).filter(([key]) => !designFieldsOf(entry).includes(key));
    // What is left of an entry that a fix has added for such a field only names its workload.
    return members.length === 1 && "of" in entry ? [] : Object.fromEntries(members);
  });
}

/** A call that leaves open whether it keeps its connections may get the worse reading, so that a keepalive can be set for it. */
function statesKeptConnections(before: EditedFiles, edit: Edit): boolean {
  if (edit.op !== "set" || edit.value !== 1) return false;
  const [, ...path] = edit.path;
  return path[1] === "calls" && path.at(-1) === "keepAliveFraction" && before.field(path) === undefined;
}

/** A pod that asks for less fits more easily, whatever it needs. One that asks for more does not make the question easier. */
function lowersResources(before: EditedFiles, edit: Edit): boolean {
  if (edit.op === "create" || !edit.path.includes("resources") || !edit.path.some(isContainers)) return false;
  const amount = edit.op === "set" ? parseQuantity(String(edit.value)) : undefined;
  const old = parseQuantity(
    String(valueAt(before.manifests().written.get(edit.object)?.manifest, edit.path)),
  );
  return amount === undefined || (old !== undefined && amount < old);
}

function isContainers(step: string | number): boolean {
  return step === "containers" || step === "initContainers";
}

/** An item that a fix adds, such as a runbook, is not among them. */
function pathsIn(data: unknown, pattern: YamlPath): YamlPath[] {
  const index = pattern.indexOf("*");
  if (index < 0) return [pattern];
  const items = valueAt(data, pattern.slice(0, index));
  return Array.isArray(items) ? items.flatMap((_, item) => pathsIn(data, pattern.with(index, item))) : [];
}
