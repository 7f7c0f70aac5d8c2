/** Reads Karpenter's NodePools and NodeClaims. The defaults and limits are those of the CRDs of Karpenter 1.13. */

import { closestOf } from "../../../base/spelling.ts";
import { HOUR, type Micros, parseDuration } from "../../../base/units/time.ts";
import type { NodeClaim, NodePool, NodePoolBudget, NodePoolRequirement } from "../../api/karpenter.ts";
import { CRON_EXPECTED, parseCron } from "../cron.ts";
import type { Field } from "../field.ts";
import { readTaint } from "./affinity.ts";
import { readMetadata, readResourceList } from "./metadata.ts";
import { conditionOf } from "./pod.ts";

export const DEFAULT_EXPIRE_AFTER_US: Micros = 720 * HOUR;
const DEFAULT_BUDGET: NodePoolBudget = { nodes: { percent: 10 }, reasons: [] };
const OPERATORS = ["In", "NotIn", "Exists", "DoesNotExist", "Gt", "Lt", "Gte", "Lte"] as const;

export function readNodePool(object: Field): NodePool {
  const spec = object.at("spec");
  const template = spec.in("template", "spec");
  const disruption = spec.at("disruption");
  if (spec.requireMapping("a spec with a template")) template.requireMapping("the spec of the nodes");
  checkKeys(spec, "template disruption limits weight replicas");
  checkKeys(disruption, "consolidationPolicy consolidateAfter budgets expireAfter");
  checkKeys(template, TEMPLATE_KEYS);
  if (template.at("kubelet").present) {
    const message =
      "the kubelet's settings are not modelled: new nodes get the provider's default maxPods and reservations";
    template.at("kubelet").problem(message, { warning: "unsimulatedField", hideValue: true });
  }
  const budgets = disruption.at("budgets");
  // Version v1beta1 has `expireAfter` in the disruption block, and `apiVersion` in the node class reference.
  const expireAfter = (template.at("expireAfter").present ? template : disruption).at("expireAfter");
  const nodeClass = template.at("nodeClassRef");
  const gracePeriod = template.at("terminationGracePeriod");
  const status = object.at("status");
  return {
    kind: "NodePool",
    metadata: readMetadata(object, "cluster"),
    labels: spec.in("template", "metadata", "labels").stringMap(),
    requirements: template.at("requirements").list().map(readRequirement),
    taints: template.at("taints").list().map(readTaint),
    startupTaints: template.at("startupTaints").list().map(readTaint),
    nodeClassGroup:
      nodeClass.at("group").stringOr(nodeClass.at("apiVersion").stringOr("")).split("/")[0] ?? "",
    expireAfterUs: readDurationOrNever(expireAfter, DEFAULT_EXPIRE_AFTER_US),
    ...(gracePeriod.present && { terminationGracePeriodUs: readDuration(gracePeriod, 0, "") }),
    limits: readResourceList(spec.at("limits")),
    weight: spec.at("weight").integerOr(0, { min: 1, max: 100 }),
    consolidationPolicy: readPolicy(disruption.at("consolidationPolicy")),
    consolidateAfterUs: readDurationOrNever(disruption.at("consolidateAfter"), 0),
    budgets: budgets.present ? budgets.list().map(readBudget) : [DEFAULT_BUDGET],
    isStatic: spec.at("replicas").present,
    ready: !status.at("conditions").present || isTrue(status, "Ready"),
  };
}

export function readNodeClaim(object: Field): NodeClaim {
  const [spec, status] = [object.at("spec"), object.at("status")];
  const initialized = isTrue(status, "Initialized") ? conditionOf(status, "Initialized") : undefined;
  return {
    kind: "NodeClaim",
    metadata: readMetadata(object, "cluster"),
    taints: spec.at("taints").list().map(readTaint),
    startupTaints: spec.at("startupTaints").list().map(readTaint),
    expireAfterUs: readDurationOrNever(spec.at("expireAfter"), DEFAULT_EXPIRE_AFTER_US),
    providerId: status.at("providerID").stringOr(""),
    nodeName: status.at("nodeName").stringOr(""),
    capacity: readResourceList(status.at("capacity")),
    allocatable: readResourceList(status.at("allocatable")),
    lastPodEventTime:
      status.at("lastPodEventTime").optionalString() ??
      initialized?.at("lastTransitionTime").optionalString(),
    isDrifted: isTrue(status, "Drifted"),
    isTerminating: isTrue(status, "InstanceTerminating"),
  };
}

const TEMPLATE_KEYS =
  "requirements taints startupTaints nodeClassRef expireAfter terminationGracePeriod kubelet resources";

/** Warns of unknown fields, because a misspelled limit or budget would otherwise be ignored silently. */
function checkKeys(mapping: Field, names: string): void {
  const known = names.split(" ");
  for (const [key, member] of mapping.entries()) {
    if (known.includes(key)) continue;
    const options = { warning: "unsimulatedField", hideValue: true } as const;
    member.problem("Karpenter 1.13 has no such field, so it is ignored", {
      ...options,
      suggestion: closestOf(key, known),
    });
  }
}

function isTrue(status: Field, type: string): boolean {
  return conditionOf(status, type)?.at("status").value === "True";
}

function readPolicy(field: Field): NodePool["consolidationPolicy"] {
  const fallback = "WhenEmptyOrUnderutilized";
  // This is the default policy's name in v1beta1.
  if (field.value === "WhenUnderutilized") return fallback;
  if (field.value !== "Balanced") return field.oneOf(["WhenEmpty", fallback], fallback);
  const message = `this policy is newer than Karpenter 1.13, so it is treated as ${fallback}, which may remove more nodes`;
  field.problem(message, { warning: "unsimulatedField" });
  return fallback;
}

function readRequirement(field: Field): NodePoolRequirement {
  checkKeys(field, "key operator values minValues");
  const operator = field.at("operator").oneOf(OPERATORS);
  const list = field.at("values");
  const errors = list.list().some(({ value }) => typeof value !== "string");
  const values = list.strings();
  const minValues = field.at("minValues").optionalInteger({ min: 1, max: 50 });
  const countMin = minValues ?? 1;
  if (!errors && operator === "In" && values.length < countMin)
    list.problem(`expected at least ${countMin === 1 ? "one value" : `${countMin} values (minValues)`}`);
  if (!errors && /^[GL]t/.test(operator) && !/^[0-9]+$/.test(values.join()))
    list.problem(`expected one whole number in quotes for the operator ${operator}`);
  return { key: field.at("key").string(), operator, values, ...(minValues && { minValues }) };
}

function readBudget(field: Field): NodePoolBudget {
  checkKeys(field, "nodes reasons schedule duration");
  const text = field.at("nodes").stringOr("10%");
  if (!/^(?:(?:100|[0-9]{1,2})%|[0-9]+)$/.test(text))
    field.at("nodes").problem('expected a number of nodes such as "5", or a percentage up to "100%"');
  const amount = Number.parseInt(text, 10) || 0;
  const budget: NodePoolBudget = {
    nodes: text.endsWith("%") ? { percent: amount } : { absolute: amount },
    reasons: field
      .at("reasons")
      .list()
      .map((reason) => reason.oneOf(["Empty", "Underutilized", "Drifted"])),
  };
  const [schedule, duration] = [field.at("schedule"), field.at("duration")];
  if (!schedule.present && !duration.present) return budget;
  const cron = schedule.string();
  if (typeof schedule.value === "string" && (cron.startsWith("@every") || parseCron(cron) === undefined))
    schedule.problem(`expected ${CRON_EXPECTED}`);
  if (!duration.present) duration.reportMissing("a duration, because the budget has a schedule");
  return { ...budget, window: { schedule: cron, durationUs: readDuration(duration, 0, "") } };
}

function readDurationOrNever(field: Field, fallbackUs: Micros): Micros | undefined {
  return field.value === "Never" ? undefined : readDuration(field, fallbackUs, ', or "Never"');
}

function readDuration(field: Field, fallbackUs: Micros, alternative: string): Micros {
  const { value } = field;
  if (!field.present) return fallbackUs;
  const isValid = typeof value === "string" && /^(?:[0-9]+[smh])+$/.test(value);
  const durationUs = isValid ? parseDuration(value) : undefined;
  if (durationUs === undefined) field.problem(`expected a duration such as "30s" or "1h30m"${alternative}`);
  return durationUs ?? fallbackUs;
}
