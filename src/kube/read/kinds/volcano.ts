/** Reads Volcano's Jobs, PodGroups and HyperNodes. The defaults are those of Volcano's admission webhooks. */
import {
  type Gang,
  type GangPolicy,
  type HyperNode,
  type HyperNodeMember,
  VOLCANO_SCHEDULER,
} from "../../api/gangs.ts";
import type { Job } from "../../api/workloads.ts";
import type { Field } from "../field.ts";
import { readLabelSelector, readMetadata } from "./metadata.ts";
import { readPodTemplate } from "./pod.ts";

const DEFAULT_MAX_RETRY = 3;

/**
 * Returns one Indexed Job for each task, named `<job>-<task>`. Their pods form one gang. A Volcano Job from a
 * snapshot that has already created its pods gives nothing, because the snapshot has those pods and their PodGroup.
 */
export function readVolcanoJob(object: Field): Job[] {
  const metadata = readMetadata(object, "namespaced");
  const status = object.at("status");
  const phase = status.in("state", "phase").value ?? "Pending";
  if (phase !== "Pending" || status.at("pending").present || status.at("running").present) return [];
  const spec = object.at("spec");
  const tasks = spec.at("tasks").list().map(readTask);
  if (tasks.length === 0) spec.at("tasks").problem("expected at least one task", { hideValue: true });
  const replicas = tasks.reduce((sum, task) => sum + task.replicas, 0);
  const taskMinimum = tasks.reduce((sum, task) => sum + task.minCount, 0);
  const minCount = spec.at("minAvailable").integerOr(0, { min: 0, max: replicas }) || taskMinimum;
  const policy = policyOf(minCount, spec.at("networkTopology"));
  const schedulerName = spec.at("schedulerName").stringOr("") || VOLCANO_SCHEDULER;
  const priorityClassName = spec.at("priorityClassName").optionalString();
  return tasks.map(({ name, replicas, minCount: own, template }) => ({
    kind: "Job",
    metadata: { ...metadata, name: `${metadata.name}-${name}` },
    parallelism: replicas,
    completions: replicas,
    backoffLimit: spec.at("maxRetry").integerOr(0, { min: 0 }) || DEFAULT_MAX_RETRY,
    podReplacementPolicy: "Failed",
    completionMode: "Indexed",
    suspend: false,
    template: {
      ...template,
      labels: { ...template.labels, "volcano.sh/job-name": metadata.name, "volcano.sh/task-spec": name },
      spec: {
        ...(priorityClassName && { priorityClassName }),
        ...template.spec,
        schedulerName,
        // The tasks' own minimums count only if the Job's minimum covers them all (JobInfo.CheckTaskReady).
        ...(schedulerName === VOLCANO_SCHEDULER && {
          schedulingGroup: {
            name: metadata.name,
            policy,
            ...(minCount >= taskMinimum && { task: { name, minCount: own } }),
          },
        }),
      },
    },
    status: { succeeded: 0, failed: 0 },
  }));
}

function readTask(task: Field, index: number) {
  const replicas = task.at("replicas").integerOr(0, { min: 0 });
  return {
    name: task.at("name").stringOr(`default${index}`),
    replicas,
    minCount: task.at("minAvailable").integerOr(replicas, { min: 0, max: replicas }),
    template: readPodTemplate(task.at("template")),
  };
}

export function readVolcanoPodGroup(object: Field): Gang {
  const spec = object.at("spec");
  const policy = policyOf(spec.at("minMember").integerOr(1, { min: 0 }), spec.at("networkTopology"));
  return { kind: "Gang", metadata: readMetadata(object, "namespaced"), policy };
}

function policyOf(minimum: number, network: Field): GangPolicy {
  const minCount = Math.max(1, minimum);
  if (!network.checkMapping()) return { minCount };
  const isHard = network.at("mode").oneOf(["hard", "soft"], "hard") === "hard";
  const tier =
    network.at("highestTierName").optionalString() ??
    network.at("highestTierAllowed").integerOr(1, { min: 0 });
  const highestTier = isHard ? tier : Number.MAX_SAFE_INTEGER;
  return { minCount, topology: { kind: "hyperNode", isHard, highestTier } };
}

export function readHyperNode(object: Field): HyperNode {
  const spec = object.at("spec");
  return {
    kind: "HyperNode",
    metadata: readMetadata(object, "cluster"),
    tier: spec.at("tier").integer({ min: 0 }),
    tierName: spec.at("tierName").optionalString(),
    members: spec.at("members").list().map(readMember),
  };
}

function readMember(member: Field): HyperNodeMember {
  const selector = member.at("selector");
  const name = selector.in("exactMatch", "name").optionalString();
  const pattern = readPattern(selector.in("regexMatch", "pattern"));
  const labels = readLabelSelector(selector.at("labelMatch"));
  if (["exactMatch", "regexMatch", "labelMatch"].filter((key) => selector.at(key).present).length !== 1) {
    selector.problem("expected exactly one of exactMatch, regexMatch and labelMatch", { hideValue: true });
  }
  return { type: member.at("type").oneOf(["Node", "HyperNode"]), name, pattern, labels };
}

function readPattern(field: Field): string | undefined {
  const pattern = field.optionalString();
  try {
    return pattern === undefined ? undefined : new RegExp(pattern).source;
  } catch {
    field.problem("expected a regular expression");
    return undefined;
  }
}
