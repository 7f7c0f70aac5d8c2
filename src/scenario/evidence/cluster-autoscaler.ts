/**
 * Takes the settings that `autoscaling.nodes` leaves open from the flags of the Cluster Autoscaler in the manifests. The
 * scenario has precedence, but gets a warning where it differs. A flag that holds back a scale-up and cannot be simulated
 * is a doubt for the runs in which nodes were added. Of several autoscalers the first one sets the fields, because a run has only one.
 *
 * For example, `--max-nodes-total=3` becomes `maxNodesTotal: 3`, whereas `--new-pod-scale-up-delay=5m` is such a doubt.
 */

import { sumOf } from "../../base/units/lists.ts";
import { isDeepEqual, valueAt } from "../../base/units/plain-data.ts";
import { formatDuration, parseCompactDuration } from "../../base/units/time.ts";
import { listText, nameText } from "../../base/words.ts";
import { EXPENDABLE_PRIORITY_CUTOFF } from "../../cluster/autoscaling/rules/cluster-autoscaler/scale-up.ts";
import {
  AUTOSCALER_FIELD_FLAGS,
  AUTOSCALER_RESTRICTIONS,
  type AutoscalerFlag,
  autoscalerFlags,
  isClusterAutoscalerImage,
} from "../../kube/read/autoscaler-flags.ts";
import { topLevelObjects } from "../../kube/rules/snapshot/workloads.ts";
import { isWorkload, subjectOf, workloadSize } from "../../kube/rules/workload-kinds.ts";
import { addAssumption, KEY } from "../assumptions.ts";
import { type NodesInput, poolsOf } from "../compile/autoscaling.ts";
import type { ObjectContext, WrittenObjects } from "../compile/objects.ts";
import { bytesOf } from "../scalars.ts";
import { nodeAutoscaler } from "../schema/autoscaling.ts";
import type { ScenarioSpec } from "../schema/scenario.ts";
import { addProblem, placeBelow } from "../shape.ts";
import type { CompiledInput } from "./compiled-input.ts";

type FieldFlag = keyof typeof AUTOSCALER_FIELD_FLAGS;

interface Autoscaler {
  readonly name: string;
  readonly flags: readonly AutoscalerFlag[];
}

/** A scenario that states a higher value than one of these flags is too optimistic. */
const LIMITS: readonly string[] = ["max-nodes-total", "cores-total", "memory-total"] satisfies FieldFlag[];

export function withAutoscalerFlags(
  spec: ScenarioSpec,
  written: WrittenObjects,
  { place, problems }: ObjectContext,
): ScenarioSpec {
  const stated = spec.autoscaling?.nodes;
  const autoscalers = autoscalersIn(spec, written);
  const [first, ...others] = autoscalers;
  if (stated === undefined || first === undefined) return spec;
  const here = placeBelow(place, "autoscaling", "nodes");
  let nodes = stated;
  const used: AutoscalerFlag[] = [];
  for (const flag of first.flags) {
    const setting = settingOf(flag);
    if (typeof setting === "string") continue;
    const { path, value } = setting;
    const statedValue = valueAt(stated, path);
    if (statedValue === undefined) {
      nodes = withSetting(nodes, path, value);
      used.push(flag);
    } else if (!isDeepEqual(comparable(statedValue), comparable(value))) {
      const isTooHigh =
        LIMITS.includes(flag.name) && Number(comparable(statedValue)) > Number(comparable(value));
      const message = `${path.join(".")} is simulated as stated, although the Cluster Autoscaler has ${textOf(flag)}`;
      addProblem(here, path, { message, warning: isTooHigh ? "optimisticSetting" : "overridden" }, problems);
    }
  }
  if (used.length > 0)
    addAssumption(here, [], `the Cluster Autoscaler has ${listText(used.map(textOf))}`, problems, KEY);
  for (const other of others) {
    const differing = [...differingFlags(first, other), ...differingFlags(other, first)];
    if (differing.length === 0) continue;
    const names = listText([...new Set(differing.map(({ name }) => `--${name}`))]);
    const message = `a run has one Cluster Autoscaler, so the flags of ${first.name} also apply to ${other.name}, which differs in ${names}`;
    addProblem(here, [], { message, warning: "overridden" }, problems);
  }
  for (const flag of unsimulatedIn(autoscalers, spec, written)) {
    const message = `${flag} of the Cluster Autoscaler is not simulated, so nodes may be added that it would not add`;
    addProblem(here, [], { message, warning: "autoscalerFlag" }, problems);
  }
  return { ...spec, autoscaling: { ...spec.autoscaling, nodes } };
}

export function unsimulatedAutoscalerFlags(input: CompiledInput): string[] {
  return unsimulatedIn(autoscalersIn(input.spec, input), input.spec, input);
}

/** Returns the flags of each Cluster Autoscaler in the manifests. */
function autoscalersIn(
  { autoscaling }: ScenarioSpec,
  { objects, configuration }: WrittenObjects,
): Autoscaler[] {
  if (autoscaling?.nodes === undefined || autoscaling.nodes.by === "karpenter") return [];
  return topLevelObjects(objects)
    .filter(isWorkload)
    .filter((one) => workloadSize(one) !== 0)
    .filter(({ template }) => template.spec.containers.some(({ image }) => isClusterAutoscalerImage(image)))
    .map((workload) => {
      const commands = configuration.linesOf(workload).filter((line) => {
        const [start, , image = ""] = line.split(" ");
        return start === "container" && isClusterAutoscalerImage(image);
      });
      return { name: nameText(subjectOf(workload)), flags: autoscalerFlags(commands) };
    });
}

/** Returns the flags that have a field, and that `one` has but `other` lacks. */
function differingFlags(one: Autoscaler, other: Autoscaler): AutoscalerFlag[] {
  const settings = other.flags.map(settingOf);
  return one.flags.filter((flag) => {
    const setting = settingOf(flag);
    if (typeof setting === "string") return setting === "unreadable";
    return !settings.some((own) => isDeepEqual(own, setting));
  });
}

/** Returns the field of a flag with its value, or why it has none. */
function settingOf({
  name,
  value: text,
}: AutoscalerFlag): { path: string[]; value: unknown } | "noField" | "noLimit" | "unreadable" {
  if (!(name in AUTOSCALER_FIELD_FLAGS)) return "noField";
  const path = AUTOSCALER_FIELD_FLAGS[name as FieldFlag].split(".");
  if (LIMITS.includes(name) && /(?:^|:)0$/.test(text)) return "noLimit";
  const value = parseFlag(name as FieldFlag, text);
  const isValid = value !== undefined && nodeAutoscaler.safeParse(withSetting({}, path, value)).success;
  return isValid ? { path, value } : "unreadable";
}

function parseFlag(name: FieldFlag, text: string): unknown {
  switch (name) {
    case "expander":
      return text.split(",");
    case "balance-similar-node-groups":
    case "scale-down-enabled":
      return /^(?:1|t|true)$/i.test(text) || (/^(?:0|f|false)$/i.test(text) ? false : undefined);
    case "max-nodes-total":
    case "scale-down-utilization-threshold":
      return Number(text);
    // These two are written as MIN:MAX.
    case "cores-total":
      return Number(text.split(":")[1]);
    case "memory-total":
      return `${text.split(":")[1]}Gi`;
    default: {
      const us = parseCompactDuration(text);
      return us === undefined ? undefined : formatDuration(us);
    }
  }
}

function withSetting(nodes: NodesInput, [key = "", inner]: readonly string[], value: unknown): NodesInput {
  return inner === undefined
    ? { ...nodes, [key]: value }
    : { ...nodes, scaleDown: { ...nodes.scaleDown, [inner]: value } };
}

/** Turns a duration or a size into a number, so that `10m` equals `10m0s`. */
function comparable(value: unknown): unknown {
  if (typeof value !== "string") return value;
  return (
    parseCompactDuration(value) ?? (value.endsWith("%") ? Number.parseFloat(value) / 100 : bytesOf(value))
  );
}

/** Returns the flags that can hold back a scale-up, but that are not simulated. */
function unsimulatedIn(
  autoscalers: readonly Autoscaler[],
  spec: ScenarioSpec,
  { objects }: WrittenObjects,
): string[] {
  const [first, ...others] = autoscalers;
  if (first === undefined) return [];
  const unread = [
    ...first.flags.filter((flag) => settingOf(flag) === "unreadable"),
    ...others.flatMap((other) => differingFlags(other, first)),
  ].filter(({ name }) => {
    const path = AUTOSCALER_FIELD_FLAGS[name as FieldFlag].split(".");
    return path[0] !== "scaleDown" && valueAt(spec.autoscaling?.nodes, path) === undefined;
  });
  const restricting = autoscalers
    .flatMap(({ flags }) => flags)
    .filter(({ name, value }) => AUTOSCALER_RESTRICTIONS[name]?.(value))
    .filter(
      ({ name, value }) =>
        name !== "expendable-pods-priority-cutoff" || hasPriorityBelow(Number(value), objects),
    );
  return [...new Set([...unread, ...restricting].map(textOf)), ...lowerMaxima(autoscalers, spec)];
}

/** Whether a cutoff makes pods expendable that the default one does not. A pod without a class has the priority 0. */
function hasPriorityBelow(cutoff: number, objects: WrittenObjects["objects"]): boolean {
  const priorities = objects.flatMap((object) => {
    if (object.kind === "PriorityClass") return object.value;
    return isWorkload(object) ? (object.template.spec.priority ?? []) : [];
  });
  return [0, ...priorities].some((priority) => priority >= EXPENDABLE_PRIORITY_CUTOFF && priority < cutoff);
}

/**
 * `--nodes=MIN:MAX:NAME` names a group of the provider, which the scenario may call otherwise. Maxima are compared by name
 * where that matches, and otherwise in their sum, unless the autoscaler discovers further groups.
 */
function lowerMaxima(autoscalers: readonly Autoscaler[], spec: ScenarioSpec): string[] {
  const listed = autoscalers
    .flatMap(({ flags }) => flags)
    .filter(({ name }) => name === "nodes")
    .map((flag) => {
      const [, max, ...name] = flag.value.split(":");
      return { flag, max: Number(max), name: name.join(":") };
    });
  const scaled = [
    ...poolsOf(spec).flatMap(({ pool: { name, max } }) => (max === undefined ? [] : { name, max })),
    ...(spec.autoscaling?.nodes?.groups ?? []).map(({ name, max = Infinity }) => ({ name, max })),
  ];
  const total = (groups: readonly { max: number }[]): number => sumOf(groups, ({ max }) => max);
  const lower = listed.filter(({ name, max }) => max < total(scaled.filter((group) => group.name === name)));
  if (lower.length > 0) return lower.map(({ flag }) => textOf(flag));
  const isComplete = autoscalers
    .map(({ flags }) => flags.map(({ name }) => name))
    .every((names) => names.includes("nodes") && !names.includes("node-group-auto-discovery"));
  return isComplete && total(listed) < total(scaled) ? [`--nodes for at most ${total(listed)} nodes`] : [];
}

function textOf({ name, value }: AutoscalerFlag): string {
  return `--${name}=${value}`;
}
