/** Reads a DeschedulerPolicy as the descheduler does (pkg/descheduler/policyconfig.go, pkg/framework/profile). */
import type { z } from "zod";
import {
  DEFAULT_EVICTOR,
  type DeschedulerPlugin,
  type DeschedulerPolicy,
  type DeschedulerProfile,
  type EvictorArgs,
  type PodProtection,
} from "../../cluster/isolation/rules/descheduler/policy.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import { CRITICAL_PRIORITY } from "../../kube/api/well-known.ts";
import type { Field } from "../../kube/read/field.ts";
import { Problems } from "../../kube/read/problems.ts";
import type { YamlPath } from "../../kube/read/yaml-document.ts";
import { readYaml } from "../../kube/read/yaml-reader.ts";
import { durationUs } from "../scalars.ts";
import {
  deschedulerPolicy,
  type deschedulerProfile,
  evictorArgs,
  PLUGIN_ARGS,
} from "../schema/descheduler-policy.ts";
import { addProblem, addUnknown, checkShape, type Place, placeBelow } from "../shape.ts";

type ProfileInput = z.infer<typeof deschedulerProfile>;
type ExtensionPoint = "deschedule" | "balance";

/** The descheduler's plugins at each extension point. Those that `PLUGIN_ARGS` lacks are not simulated. */
export const PLUGINS_AT: Readonly<Record<ExtensionPoint, readonly string[]>> = {
  deschedule: [
    "RemovePodsViolatingNodeTaints",
    "RemovePodsViolatingNodeAffinity",
    "RemovePodsViolatingInterPodAntiAffinity",
    "RemovePodsHavingTooManyRestarts",
    "RemoveFailedPods",
    "PodLifeTime",
  ],
  balance: [
    "RemoveDuplicates",
    "RemovePodsViolatingTopologySpreadConstraint",
    "LowNodeUtilization",
    "HighNodeUtilization",
  ],
};

/** A policy as it is written, and where. */
export interface WrittenPolicy {
  readonly data: unknown;
  readonly place: Place;
}

/** `objects` supplies the PriorityClass that a `priorityThreshold` may name. */
export function readDeschedulerPolicy(
  { data, place }: WrittenPolicy,
  objects: readonly KubernetesObject[],
  problems: Problems,
): DeschedulerPolicy | undefined {
  const input = checkShape(deschedulerPolicy, data, place, problems);
  if (input === undefined) return undefined;
  if (input.gracePeriodSeconds !== undefined)
    notSimulated(place, ["gracePeriodSeconds"], "evicted pods keep their own grace period", problems);
  const profiles = input.profiles.map((profile, index): DeschedulerProfile => {
    const at = placeBelow(place, "profiles", index);
    const known = ["DefaultEvictor", ...PLUGINS_AT.deschedule, ...PLUGINS_AT.balance];
    for (const [nth, { name: value }] of profile.pluginConfig.entries()) {
      if (!known.includes(value))
        addUnknown(
          at,
          ["pluginConfig", nth, "name"],
          { what: "a descheduler plugin", value, known },
          problems,
        );
    }
    const evictor = argsOf("DefaultEvictor", profile, at);
    return {
      evictor: evictor === undefined ? DEFAULT_EVICTOR : readEvictor(evictor, objects, problems),
      deschedule: readPlugins("deschedule", profile, at, problems),
      balance: readPlugins("balance", profile, at, problems),
    };
  });
  return {
    profiles,
    nodeSelector: input.nodeSelector,
    perNodeMax: input.maxNoOfPodsToEvictPerNode ?? Number.POSITIVE_INFINITY,
    perNamespaceMax: input.maxNoOfPodsToEvictPerNamespace ?? Number.POSITIVE_INFINITY,
    totalMax: input.maxNoOfPodsToEvictTotal ?? Number.POSITIVE_INFINITY,
  };
}

/**
 * Returns the policy that an object of the manifests holds: a DeschedulerPolicy, or the ConfigMap in which the
 * descheduler's Helm chart stores one. `shownName` gives the file name under which its errors are reported.
 */
export function policyIn(
  object: Field,
  kind: string,
  shownName = (file: string) => file,
): WrittenPolicy | undefined {
  const file = shownName(object.file);
  const written = (data: unknown, fieldAt: (path: YamlPath) => Field): WrittenPolicy => {
    const positionOf = (path: YamlPath) => {
      const at = fieldAt(path).position();
      return { file: shownName(at.file), line: at.line, column: 1 };
    };
    return { data, place: { document: { file, data, positionOf }, at: [] } };
  };
  if (kind === "DeschedulerPolicy") return written(object.value, (path) => path.reduce(fieldBelow, object));
  const entry = kind === "ConfigMap" ? object.in("data", "policy.yaml") : undefined;
  if (typeof entry?.value !== "string" || !/^kind: *["']?DeschedulerPolicy\b/m.test(entry.value))
    return undefined;
  const [document] = readYaml(entry.value, file, new Problems());
  return written(document?.data, () => entry);
}

function fieldBelow(field: Field, step: string | number): Field {
  return typeof step === "number" ? (field.list()[step] ?? field) : field.at(step);
}

function argsOf(plugin: string, { pluginConfig }: ProfileInput, place: Place): WrittenPolicy | undefined {
  const index = pluginConfig.findIndex(({ name }) => name === plugin);
  if (index < 0) return undefined;
  return { data: pluginConfig[index]?.args ?? {}, place: placeBelow(place, "pluginConfig", index, "args") };
}

function readPlugins(
  point: ExtensionPoint,
  profile: ProfileInput,
  place: Place,
  problems: Problems,
): DeschedulerPlugin[] {
  return (profile.plugins?.[point]?.enabled ?? []).flatMap((name, index): DeschedulerPlugin[] => {
    const path = ["plugins", point, "enabled", index];
    const written = argsOf(name, profile, place);
    if (!PLUGINS_AT[point].includes(name)) {
      addUnknown(place, path, { what: `a ${point} plugin`, value: name, known: PLUGINS_AT[point] }, problems);
    } else if (written === undefined) {
      addProblem(
        place,
        path,
        { message: "expected a plugin that is listed in pluginConfig", value: name },
        problems,
      );
    } else if (!Object.hasOwn(PLUGIN_ARGS, name)) {
      notSimulated(place, path, `${name} evicts no pods`, problems);
    } else {
      const schema = PLUGIN_ARGS[name as keyof typeof PLUGIN_ARGS];
      const args = checkShape(schema, written.data, written.place, problems);
      if (args === undefined) return [];
      if (!("metricsUtilization" in args)) return [{ name, ...args } as DeschedulerPlugin];
      notSimulated(written.place, ["metricsUtilization"], `${name} evicts no pods`, problems);
    }
    return [];
  });
}

function readEvictor(
  { data, place }: WrittenPolicy,
  objects: readonly KubernetesObject[],
  problems: Problems,
): EvictorArgs {
  const args = checkShape(evictorArgs, data, place, problems);
  if (args === undefined) return DEFAULT_EVICTOR;
  const { podProtections = {}, priorityThreshold = {}, minPodAge } = args;
  if (podProtections.config !== undefined)
    notSimulated(
      place,
      ["podProtections", "config"],
      "claims of every storage class protect a pod",
      problems,
    );
  const priorities = prioritiesOf(objects);
  const { name, value } = priorityThreshold;
  if (name !== undefined && !priorities.has(name)) {
    const unknown = { what: "a PriorityClass", value: name, known: [...priorities.keys()] };
    addUnknown(place, ["priorityThreshold", "name"], unknown, problems);
  }
  const { labelSelector, namespaceLabelSelector, nodeFit, nodeSelector, minReplicas, noEvictionPolicy } =
    args;
  return {
    protections: protectionsOf(args),
    priorityThreshold: value ?? priorities.get(name ?? ""),
    minPodAgeUs: minPodAge === undefined ? undefined : durationUs(minPodAge),
    labelSelector,
    namespaceLabelSelector,
    nodeFit,
    nodeSelector,
    minReplicas,
    noEvictionPolicy,
  };
}

/** `podProtections` replaces the older flags if it lists anything (getEffectivePodProtections). */
function protectionsOf(args: z.infer<typeof evictorArgs>): PodProtection[] {
  const { defaultDisabled = [], extraEnabled = [] } = args.podProtections ?? {};
  if (defaultDisabled.length + extraEnabled.length > 0) {
    return [
      ...DEFAULT_EVICTOR.protections.filter((name) => !defaultDisabled.some((other) => other === name)),
      ...extraEnabled,
    ];
  }
  const isEnabled: readonly (readonly [PodProtection, boolean | undefined])[] = [
    ["PodsWithLocalStorage", !args.evictLocalStoragePods],
    ["DaemonSetPods", !args.evictDaemonSetPods],
    ["SystemCriticalPods", !args.evictSystemCriticalPods],
    ["PodsWithPVC", args.ignorePvcPods],
    ["PodsWithoutPDB", args.ignorePodsWithoutPDB],
  ];
  return isEnabled.flatMap(([name, enabled]) => (enabled === true ? [name] : []));
}

function prioritiesOf(objects: readonly KubernetesObject[]): Map<string, number> {
  const priorities = new Map([["system-cluster-critical", CRITICAL_PRIORITY]]);
  for (const object of objects)
    if (object.kind === "PriorityClass") priorities.set(object.metadata.name, object.value);
  return priorities;
}

function notSimulated(place: Place, path: YamlPath, effect: string, problems: Problems): void {
  const message = `not simulated: ${effect}`;
  addProblem(place, path, { message, warning: "unsimulatedField" }, problems);
}
