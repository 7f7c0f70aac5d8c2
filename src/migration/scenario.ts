/**
 * What scenario files of earlier releases have: former names of keys and values, a namespace that has changed its meaning,
 * and other marks on the objectives of `init`. Studies, EtcdStudies and container network files share the names.
 *
 * A document is not rewritten, because errors, patches and the page refer to its lines and keys as the user wrote them.
 * Instead, scenario/spellings.ts asks this file whenever it matches a written name with a schema. For example, `doors` in
 * `spec.network` is validated and compiled as `entryPoints`, and an error in it has the line of `doors`.
 */
import { isDeepEqual } from "../base/units/plain-data.ts";
import type { FileSource } from "../kube/read/file-source.ts";
import type { Problems } from "../kube/read/problems.ts";
import { releaseNamespaceWarning } from "../kube/read/release-namespace.ts";
import type { ScenarioSpec } from "../scenario/schema/scenario.ts";

/**
 * A name of release 0.1.0 and its replacement. If other fields have the same current name, `beside` is a name that
 * occurs only near the renamed one: a key of the same mapping, a value of the same enum, or that enum's key.
 */
type FormerName = readonly [former: string, current: string, beside?: string];

export const FORMER_KEYS: readonly FormerName[] = [
  ["asks", "endpoint"],
  ["atOnce", "concurrency", "maxSurge"],
  ["door", "entryPoint"],
  ["doors", "entryPoints"],
  ["endpointRetryShare", "endpointRetryFraction"],
  ["is", "type", "service"],
  ["kept", "keepAliveFraction"],
  ["mayWait", "allowPending"],
  ["most", "maxFraction"],
  ["recoveryShare", "recoveryThreshold"],
  ["says", "description", "modes"],
  ["share", "fraction", "blocking"],
  ["takes", "duration", "maxSurge"],
];

export const FORMER_VALUES: readonly FormerName[] = [
  ["balancer", "loadBalancer"],
  ["cut", "linkDown"],
  ["degrade", "slow", "moveLeader"],
  ["drawn", "random", "synchronized"],
  ["kill", "crash", "moveLeader"],
  ["loseApi", "apiUnreachable"],
  ["nobody", "never", "preempts"],
  ["powerOff", "power", "moveLeader"],
  ["seen", "observed"],
  ["slowDisk", "slow", "moveLeader"],
  ["together", "synchronized"],
];

const ALL_FORMER_NAMES = new Set([...FORMER_KEYS, ...FORMER_VALUES].map(([former]) => former));

export function isFormerName(name: string): boolean {
  return ALL_FORMER_NAMES.has(name);
}

/** `near` are the keys of the mapping. */
export function formerKeys(key: string, near: readonly string[]): string[] {
  return formerNames(FORMER_KEYS, key, near);
}

/** `near` are the values of the enum, and its key. */
export function formerValues(value: string, near: readonly unknown[]): string[] {
  return formerNames(FORMER_VALUES, value, near);
}

/** For callers that have no schema, and so cannot tell apart the fields of one name. */
export function formerKeysAnywhere(key: string): string[] {
  return FORMER_KEYS.filter(([, current]) => current === key).map(([former]) => former);
}

/** Any other key stays as it is. */
export function migratedKey(key: string): string {
  return FORMER_KEYS.find(([former]) => former === key)?.[1] ?? key;
}

function formerNames(table: readonly FormerName[], name: string, near: readonly unknown[]): string[] {
  return table
    .filter(([, current, beside = name]) => current === name && near.includes(beside))
    .map(([former]) => former);
}

/**
 * Release 0.1.0 read the objects of Helm's output that have no namespace as being in `default`, and a scenario of that time
 * names them so. A scenario that compiles only with that reading gets it, with a warning.
 */
export function withMigratedNamespaces<Result extends { readonly problems: Problems }>(
  from: FileSource,
  compile: (from: FileSource) => Result,
): Result {
  const result = compile(from);
  const moved = result.problems.hasErrors ? releaseNamespaceWarning(result.problems) : undefined;
  if (moved === undefined) return result;
  const former = compile({ ...from, keepsDefaultNamespace: true });
  if (former.problems.hasErrors) return result;
  const message =
    "no namespace is set; using default, as the scenario does, although Helm would use that of the release";
  former.problems.add({ ...moved, message });
  return former;
}

/**
 * Earlier releases of `init` marked the whole list of objectives as an assumption, instead of the bound. Returns whether the
 * list has such a mark and is unedited. The first releases derived the bound and had another text, so no edit shows there.
 */
export function hasAssumedObjectiveList(
  { assumptions = [], objectives = [] }: ScenarioSpec,
  assumed: { readonly objective: object; readonly text: string },
): boolean {
  return assumptions.some(
    ({ field, text }) =>
      field === "objectives" && (text !== assumed.text || isDeepEqual(objectives, [assumed.objective])),
  );
}
