/** The format of the Karpenter recordings, and their conversion to the state from which the model decides. */

import { parseQuantity } from "../../../src/base/units/quantity.ts";
import { amountsOf, minus, sumOf } from "../../../src/cluster/autoscaling/rules/karpenter/amounts.ts";
import { stateFromObjects, timeUs } from "../../../src/cluster/autoscaling/rules/karpenter/from-objects.ts";
import { instanceTypeOf } from "../../../src/cluster/autoscaling/rules/karpenter/instance-types.ts";
import {
  labelRequirements,
  WELL_KNOWN_LABELS,
} from "../../../src/cluster/autoscaling/rules/karpenter/requirements.ts";
import type {
  KarpenterSettings,
  KarpenterState,
  Offering,
} from "../../../src/cluster/autoscaling/rules/karpenter/types.ts";
import type { Labels } from "../../../src/kube/api/metadata.ts";
import type { KubernetesObject } from "../../../src/kube/api/objects.ts";
import type { Pod } from "../../../src/kube/api/pods.ts";
import { firesWithin } from "../../../src/kube/read/cron-times.ts";
import type { Field } from "../../../src/kube/read/field.ts";
import { conditionOf } from "../../../src/kube/read/kinds/pod.ts";
import { readManifests } from "../../../src/kube/read/manifests.ts";
import { formatProblem, Problems } from "../../../src/kube/read/problems.ts";
import { KNOWN_PRODUCTS } from "../../../src/products/known-products.ts";
import { type Json, UnreadableRecording } from "../decisions/recording.ts";

const LISTS = ["nodePools", "nodeClaims", "nodes", "daemonSets", "podDisruptionBudgets", "pods"] as const;

export interface KarpenterRecording {
  readonly name: string;
  readonly kind: "provisioning" | "disruption";
  readonly input: Partial<Record<(typeof LISTS)[number], readonly Json[]>> & {
    readonly now: string;
    readonly settings: KarpenterSettings;
    readonly providerLabels?: readonly string[];
    readonly instanceTypes?: readonly RecordedType[];
    readonly nominatedNodes?: readonly string[];
  };
  /** What Karpenter decided. There are several outcomes if it broke a tie at random. */
  readonly outcomes: readonly Json[];
}

interface RecordedType {
  readonly name: string;
  readonly labels: Labels;
  readonly capacity: Labels;
  readonly overhead?: Readonly<Record<string, Labels>>;
  readonly offerings?: readonly Omit<Offering, "requirements">[];
}

/** Throws {@link UnreadableRecording} if the data lacks a part of the format. */
export function karpenterRecordingOf(data: Json): KarpenterRecording {
  const { name, kind, input, outcomes } = data as Partial<KarpenterRecording>;
  const isList = (value: unknown) => Array.isArray(value) && value.every((one) => one instanceof Object);
  const wrong = [
    typeof name !== "string" && "name: expected a string",
    kind !== "provisioning" && kind !== "disruption" && 'kind: expected "provisioning" or "disruption"',
    timeUs(input?.now) === undefined && "input.now: expected a time",
    !(input?.settings instanceof Object) && "input.settings: expected an object",
    ...[...LISTS, "instanceTypes" as const].map(
      (key) => !isList(input?.[key] ?? []) && `input.${key}: expected a list of objects`,
    ),
    (!isList(outcomes) || outcomes?.length === 0) && "outcomes: expected at least one outcome",
  ].filter((message) => message !== false);
  if (wrong.length > 0) throw new UnreadableRecording(wrong.join("; "));
  return data as unknown as KarpenterRecording;
}

/** Returns Karpenter's state, and all pods that have no node. */
export function recordedState({ input }: KarpenterRecording): { state: KarpenterState; unbound: Pod[] } {
  const problems = new Problems();
  const fields = new Map<KubernetesObject, Field>();
  const data = { apiVersion: "v1", kind: "List", items: LISTS.flatMap((key) => input[key] ?? []) };
  const objects = readManifests(
    [{ file: "input", data, positionOf: () => ({ line: 1, column: 1 }) }],
    problems,
    {
      products: KNOWN_PRODUCTS,
      isSnapshot: true,
      onObject: (object, field) => fields.set(object, field),
    },
  );
  if (problems.hasErrors)
    throw new UnreadableRecording(problems.list().slice(0, 10).map(formatProblem).join("\n"));
  const condition = (pod: Pod, type: string, key: string): unknown => {
    const status = fields.get(pod)?.at("status");
    return status && conditionOf(status, type)?.at(key).value;
  };
  const state = stateFromObjects(objects, {
    nowUs: timeUs(input.now) ?? 0,
    settings: input.settings,
    wellKnownLabels: new Set([...WELL_KNOWN_LABELS, ...(input.providerLabels ?? [])]),
    firesWithin,
    instanceTypes: (input.instanceTypes ?? []).map(
      ({ name, labels, capacity, overhead = {}, offerings = [] }) => {
        const all = recordedAmounts(capacity);
        const allocatable = minus(all, sumOf(Object.values(overhead).map(recordedAmounts)));
        return instanceTypeOf(
          { name, capacity: all, allocatable },
          labelRequirements(labels ?? {}),
          offerings,
        );
      },
    ),
    nominated: new Set(input.nominatedNodes),
    isUnschedulable: (pod) => condition(pod, "PodScheduled", "reason") === "Unschedulable",
    isUnready: (pod) => condition(pod, "Ready", "status") === "False",
    disruptionsAllowed: ({ disruptionsAllowed = 0 }) => disruptionsAllowed,
  });
  const pods = objects.filter((object) => object.kind === "Pod");
  return { state, unbound: pods.filter(({ spec }) => spec.nodeName === undefined) };
}

export function recordedAmounts(list: Labels = {}) {
  const entries = Object.entries(list).map(([name, text]) => {
    const quantity = parseQuantity(String(text));
    if (quantity === undefined) throw new UnreadableRecording(`${name}: expected a quantity, got ${text}`);
    return [name, quantity] as const;
  });
  return amountsOf(Object.fromEntries(entries));
}
