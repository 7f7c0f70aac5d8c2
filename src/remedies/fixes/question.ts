/** A fix changes the design, and never the question. This lists the fields that state the question, so that a fix which edits one is a fault. */
import { isDeepEqual, isMapping, valueAt } from "../../base/units/plain-data.js";
import { formatPath } from "../../kube/read/field.js";
import type { YamlPath } from "../../kube/read/yaml-document.js";
import type { Edit } from "../manifests/edits.js";
import type { EditedFiles } from "./files.js";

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

/** How a client keeps its connections is part of the design, although the entries of these lists state it. */
const CLIENT_LISTS = ["workload.calls", "workload.traffic"];
const CLIENT_SETTINGS = ["connectionLifetime", "deadConnectionTimeout"];

/** Returns the first field of the question that the edits change, or undefined. */
export function changedQuestion(before: EditedFiles, edits: readonly Edit[]): string | undefined {
  const requests = edits.find(
    (edit) => edit.op !== "create" && edit.path.includes("resources") && edit.path.some(isContainers),
  );
  if (requests !== undefined) return `the resources of ${requests.object}`;
  const [old, now] = [before.field([]), before.with(edits).field([])];
  const changed = QUESTION.flatMap((pattern) => pathsIn(old, pattern)).find(
    (path) => !isDeepEqual(questionAt(old, path), questionAt(now, path)),
  );
  return changed && formatPath(changed);
}

function questionAt(data: unknown, path: YamlPath): unknown {
  const value = valueAt(data, path);
  if (!CLIENT_LISTS.includes(path.join(".")) || !Array.isArray(value)) return value;
  return value.map((entry) =>
    isMapping(entry)
      ? Object.fromEntries(Object.entries(entry).filter(([key]) => !CLIENT_SETTINGS.includes(key)))
      : entry,
  );
}

function isContainers(step: string | number): boolean {
  return step === "containers" || step === "initContainers";
}

/** An item that a fix adds, such as a runbook, is not among them. */
function pathsIn(data: unknown, pattern: readonly string[]): YamlPath[] {
  const index = pattern.indexOf("*");
  if (index < 0) return [pattern];
  const items = valueAt(data, pattern.slice(0, index));
  return Array.isArray(items)
    ? items.map((_, item) => pattern.map((step) => (step === "*" ? item : step)))
    : [];
}
