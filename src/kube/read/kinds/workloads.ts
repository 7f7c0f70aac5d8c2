/** Reads the kinds that own pods, with the defaults of pkg/apis/{apps,batch,core}/v1/defaults.go. */

import type { IntOrPercent } from "../../api/int-or-percent.ts";
import type { LabelSelector } from "../../api/metadata.ts";
import { emptyPodSpec, type PodTemplate } from "../../api/pods.ts";
import { compileLabelSelector } from "../../api/selectors.ts";
import type {
  DaemonSet,
  Deployment,
  Job,
  ReplicaSet,
  ReplicationController,
  StatefulSet,
} from "../../api/workloads.ts";
import type { Field } from "../field.ts";
import { readJobGang } from "./gangs.ts";
import { readIntOrPercent, readLabelSelector, readMetadata } from "./metadata.ts";
import { conditionOf, readPodTemplate } from "./pod.ts";
import { readClaimTemplate } from "./volumes.ts";

const COUNT = { min: 0 } as const;
const PROGRESS_DEADLINE_SECONDS = 600;
const QUARTER: IntOrPercent = { percent: 25 };

export function readDeployment(object: Field): Deployment {
  const spec = object.at("spec");
  return {
    kind: "Deployment",
    metadata: readMetadata(object, "namespaced"),
    ...readReplicated(spec),
    strategy: readStrategy(spec.at("strategy")),
    paused: spec.at("paused").booleanOr(false),
    progressDeadlineSeconds: spec.at("progressDeadlineSeconds").integerOr(PROGRESS_DEADLINE_SECONDS, COUNT),
  };
}

function readStrategy(strategy: Field): Deployment["strategy"] {
  strategy.checkMapping();
  const rolling = strategy.at("rollingUpdate");
  if (
    strategy.at("type").unlessEmpty().oneOf(["RollingUpdate", "Recreate"], "RollingUpdate") === "Recreate"
  ) {
    if (rolling.present)
      rolling.problem("expected no rollingUpdate with the type Recreate", { hideValue: true });
    return { type: "Recreate" };
  }
  const maxSurge = readIntOrPercent(rolling.at("maxSurge")) ?? QUARTER;
  const maxUnavailable = readIntOrPercent(rolling.at("maxUnavailable")) ?? QUARTER;
  if (isZero(maxSurge) && isZero(maxUnavailable)) {
    rolling.at("maxUnavailable").problem("expected more than 0 when maxSurge is 0");
  }
  return { type: "RollingUpdate", maxSurge, maxUnavailable };
}

function isZero(amount: IntOrPercent): boolean {
  return "absolute" in amount ? amount.absolute === 0 : amount.percent === 0;
}

export function readReplicaSet(object: Field): ReplicaSet {
  return {
    kind: "ReplicaSet",
    metadata: readMetadata(object, "namespaced"),
    ...readReplicated(object.at("spec")),
  };
}

/** Reads a ReplicationController. Its selector is a plain map, and defaults to the template's labels. */
export function readReplicationController(object: Field): ReplicationController {
  const spec = object.at("spec");
  spec.requireMapping("a spec");
  const template = readTemplate(spec);
  const selector = spec.at("selector");
  const written = selector.stringMap();
  const matchLabels = Object.keys(written).length > 0 ? written : template.labels;
  const read: LabelSelector = { matchLabels, matchExpressions: [] };
  if (Object.keys(matchLabels).length > 0) checkSelectorMatchesTemplate(selector, read, spec, template);
  checkRestartPolicy(spec, template);
  return {
    kind: "ReplicationController",
    metadata: readMetadata(object, "namespaced"),
    replicas: spec.at("replicas").integerOr(1, COUNT),
    selector: read,
    template,
    minReadySeconds: spec.at("minReadySeconds").integerOr(0, COUNT),
  };
}

export function readStatefulSet(object: Field): StatefulSet {
  const spec = object.at("spec");
  const replicated = readReplicated(spec);
  return {
    kind: "StatefulSet",
    metadata: readMetadata(object, "namespaced"),
    ...replicated,
    template: withClaimTemplates(replicated.template, spec.at("volumeClaimTemplates")),
    serviceName: spec.at("serviceName").stringOr(""),
    podManagementPolicy: spec
      .at("podManagementPolicy")
      .unlessEmpty()
      .oneOf(["OrderedReady", "Parallel"], "OrderedReady"),
    ...readStatefulSetUpdate(spec.at("updateStrategy")),
    persistentVolumeClaimRetentionPolicy: {
      whenDeleted: spec
        .in("persistentVolumeClaimRetentionPolicy", "whenDeleted")
        .unlessEmpty()
        .oneOf(RETENTION, "Retain"),
      whenScaled: spec
        .in("persistentVolumeClaimRetentionPolicy", "whenScaled")
        .unlessEmpty()
        .oneOf(RETENTION, "Retain"),
    },
  };
}

const RETENTION = ["Retain", "Delete"] as const;

/**
 * Reads a StatefulSet's updateStrategy. `partition` defaults to 0, except that it stays undefined if the
 * manifest sets `type` without `rollingUpdate` (SetDefaults_StatefulSet).
 */
function readStatefulSetUpdate(
  strategy: Field,
): Pick<StatefulSet, "updateStrategy" | "partition" | "maxUnavailable"> {
  const type = strategy.at("type").unlessEmpty();
  const updateStrategy = type.oneOf(["RollingUpdate", "OnDelete"], "RollingUpdate");
  const rolling = strategy.at("rollingUpdate");
  const isDefaulted = !type.present || rolling.present;
  const partition = rolling.at("partition").optionalInteger(COUNT) ?? 0;
  return {
    updateStrategy,
    ...(updateStrategy === "RollingUpdate" && isDefaulted ? { partition } : {}),
    maxUnavailable: readIntOrPercent(rolling.at("maxUnavailable")) ?? { absolute: 1 },
  };
}

/**
 * Adds a volume to the pod template for each of a StatefulSet's volumeClaimTemplates, as the controller does.
 * It replaces any volume of the same name.
 */
function withClaimTemplates(template: PodTemplate, templates: Field): PodTemplate {
  const added = templates.list().map((field) => ({
    name: field.in("metadata", "name").string(),
    volumeClaimTemplate: readClaimTemplate(field),
  }));
  if (added.length === 0) return template;
  const replaced = new Set(added.map(({ name }) => name));
  const kept = template.spec.volumes.filter(({ name }) => !replaced.has(name));
  return { ...template, spec: { ...template.spec, volumes: [...added, ...kept] } };
}

export function readDaemonSet(object: Field): DaemonSet {
  const spec = object.at("spec");
  const update = spec.at("updateStrategy");
  const { selector, template, minReadySeconds } = readControllerSpec(spec);
  return {
    kind: "DaemonSet",
    metadata: readMetadata(object, "namespaced"),
    selector,
    template,
    updateStrategy: update.at("type").unlessEmpty().oneOf(["RollingUpdate", "OnDelete"], "RollingUpdate"),
    ...readDaemonSetUpdate(update.at("rollingUpdate")),
    minReadySeconds,
  };
}

/**
 * Reads a DaemonSet's rollingUpdate. The API server requires that maxSurge or maxUnavailable is 0
 * (ValidateRollingUpdateDaemonSet). If neither is, the author probably forgot to override the default
 * maxUnavailable of 1, so this warns and uses 0.
 */
function readDaemonSetUpdate(rolling: Field): Pick<DaemonSet, "maxUnavailable" | "maxSurge"> {
  const maxSurge = readIntOrPercent(rolling.at("maxSurge")) ?? { absolute: 0 };
  const maxUnavailable = readIntOrPercent(rolling.at("maxUnavailable")) ?? { absolute: 1 };
  if (isZero(maxSurge) || isZero(maxUnavailable)) return { maxSurge, maxUnavailable };
  rolling
    .at("maxSurge")
    .problem("the API server accepts maxSurge only with maxUnavailable: 0, which is assumed here", {
      warning: "invalidValue",
    });
  return { maxSurge, maxUnavailable: { absolute: 0 } };
}

const BACKOFF_LIMIT = 6;
/**
 * The default backoffLimit of a Job that has backoffLimitPerIndex. It is math.MaxInt32, which means that the
 * Job as a whole has no limit.
 */
const NO_BACKOFF_LIMIT = 2 ** 31 - 1;

export function readJob(object: Field): Job {
  return {
    kind: "Job",
    metadata: readMetadata(object, "namespaced"),
    ...readJobSpec(object.at("spec")),
    status: readJobStatus(object.at("status")),
  };
}

/** Reads the spec of a Job or of a CronJob's jobTemplate. */
export function readJobSpec(spec: Field): Omit<Job, "kind" | "metadata" | "status"> {
  spec.requireMapping("a spec");
  const parallelism = spec.at("parallelism");
  // If neither `completions` nor `parallelism` is set, the Job needs one completion. With only `parallelism`,
  // it is a work queue, which has no fixed number of completions.
  const completions = spec.at("completions").optionalInteger(COUNT) ?? (parallelism.present ? undefined : 1);
  const template = readTemplate(spec);
  const completionMode = spec.at("completionMode").oneOf(["NonIndexed", "Indexed"], "NonIndexed");
  if (completionMode === "Indexed" && completions === undefined) {
    spec.at("completions").problem("expected a number of completions in a Job with completionMode Indexed");
  }
  const activeDeadlineSeconds = spec.at("activeDeadlineSeconds").optionalInteger(COUNT);
  // The value is only validated, because finished Jobs are never deleted.
  spec.at("ttlSecondsAfterFinished").optionalInteger(COUNT);
  const gang = readJobGang(
    spec.at("scheduling"),
    Math.min(parallelism.integerOr(1, COUNT), completions ?? Infinity),
  );
  const restart = spec.in("template", "spec", "restartPolicy");
  if (template.spec.restartPolicy === "Always" && spec.in("template", "spec").present) {
    restart.problem("expected OnFailure or Never in a Job's template", { hideValue: !restart.present });
  }
  return {
    parallelism: parallelism.integerOr(1, COUNT),
    ...(completions === undefined ? {} : { completions }),
    backoffLimit: spec
      .at("backoffLimit")
      .integerOr(spec.at("backoffLimitPerIndex").present ? NO_BACKOFF_LIMIT : BACKOFF_LIMIT, COUNT),
    // The default is Failed only if there is a podFailurePolicy.
    podReplacementPolicy: spec
      .at("podReplacementPolicy")
      .oneOf(
        ["TerminatingOrFailed", "Failed"],
        spec.at("podFailurePolicy").present ? "Failed" : "TerminatingOrFailed",
      ),
    ...readOnDisruption(spec.in("podFailurePolicy", "rules")),
    completionMode,
    ...(gang && { gang }),
    suspend: spec.at("suspend").booleanOr(false),
    ...(activeDeadlineSeconds === undefined ? {} : { activeDeadlineSeconds }),
    template,
  };
}

/**
 * Returns what a Job's podFailurePolicy does with disrupted pods, which is the action of the first rule that
 * matches the DisruptionTarget condition. Rules on exit codes are not simulated.
 */
function readOnDisruption(rules: Field): Pick<Job, "onDisruption"> {
  const rule = rules.list().find((candidate) =>
    candidate
      .at("onPodConditions")
      .list()
      .some(
        (condition) =>
          condition.at("type").value === "DisruptionTarget" && condition.at("status").value !== "False",
      ),
  );
  const action = rule?.at("action").value;
  return action === "Ignore" || action === "FailJob" ? { onDisruption: action } : {};
}

function readJobStatus(status: Field): Job["status"] {
  const finished = (["Complete", "Failed"] as const).find(
    (type) => conditionOf(status, type)?.at("status").value === "True",
  );
  return {
    ...(finished === undefined ? {} : { finished }),
    succeeded: status.at("succeeded").integerOr(0, COUNT),
    failed: status.at("failed").integerOr(0, COUNT),
    ...(status.at("completedIndexes").present
      ? { completedIndexes: indexesOf(status.at("completedIndexes")) }
      : {}),
  };
}

/** Parses a list of indexes in the API's format, such as "0-3,7". */
function indexesOf(field: Field): number[] {
  const text = field.string();
  if (text === "") return [];
  const spans = text.split(",").map((part) => /^([0-9]{1,6})(?:-([0-9]{1,6}))?$/.exec(part));
  if (spans.includes(null)) field.problem('expected indexes such as "0-3,7"');
  return spans.flatMap((span) => {
    const first = Number(span?.[1] ?? 0);
    const last = Number(span?.[2] ?? first);
    return span === null ? [] : Array.from({ length: Math.max(0, last - first + 1) }, (_, i) => first + i);
  });
}

interface ControllerSpec {
  readonly selector: LabelSelector;
  readonly template: PodTemplate;
  readonly minReadySeconds: number;
}

function readReplicated(spec: Field): ControllerSpec & { readonly replicas: number } {
  return { ...readControllerSpec(spec), replicas: spec.at("replicas").integerOr(1, COUNT) };
}

function readControllerSpec(spec: Field): ControllerSpec {
  const has = spec.requireMapping("a spec");
  const selectorField = spec.at("selector");
  if (has) selectorField.requireMapping("a selector");
  const selector = readLabelSelector(selectorField) ?? { matchLabels: {}, matchExpressions: [] };
  const template = has ? readTemplate(spec) : EMPTY_TEMPLATE;
  checkSelectorMatchesTemplate(selectorField, selector, spec, template);
  checkRestartPolicy(spec, template);
  return { selector, template, minReadySeconds: spec.at("minReadySeconds").integerOr(0, COUNT) };
}

function readTemplate(spec: Field): PodTemplate {
  return spec.at("template").present || !spec.present
    ? readPodTemplate(spec.at("template"))
    : missingTemplate(spec);
}

function missingTemplate(spec: Field): PodTemplate {
  spec.at("template").requireMapping("a pod template");
  return EMPTY_TEMPLATE;
}

/** A placeholder for a missing template, so that reading can continue. */
const EMPTY_TEMPLATE: PodTemplate = { labels: {}, annotations: {}, spec: emptyPodSpec() };

/**
 * Checks that the pod template has restartPolicy Always, which the API server requires for all workloads
 * except Jobs (ValidatePodTemplateSpecForReplicaSet and its equivalents).
 */
function checkRestartPolicy(spec: Field, { spec: pod }: PodTemplate): void {
  if (pod.restartPolicy === "Always") return;
  spec
    .in("template", "spec", "restartPolicy")
    .problem("expected Always, because only the pods of a Job may run to completion");
}

/**
 * Reports a selector that is empty or does not match the workload's own pod template. An empty selector would
 * match every pod, and a mismatch would make the controller create pods forever.
 */
function checkSelectorMatchesTemplate(
  field: Field,
  selector: LabelSelector,
  spec: Field,
  template: PodTemplate,
): void {
  if (!field.present || !spec.at("template").present) return;
  if (Object.keys(selector.matchLabels).length === 0 && selector.matchExpressions.length === 0) {
    if (isEmptyMapping(field.value))
      field.problem("expected a selector that is not empty", { hideValue: true });
  } else if (!compileLabelSelector(selector)(template.labels)) {
    const labels = Object.entries(template.labels).map(([key, value]) => `${key}=${value}`);
    const labelsText = labels.length === 0 ? "which has no labels" : `whose labels are ${labels.join(", ")}`;
    field.problem(`expected a selector that matches its own template, ${labelsText}`, { hideValue: true });
  }
}

/**
 * Whether the value contains only empty collections. This distinguishes a selector that was written as empty
 * from one whose entries were all invalid and have already been reported.
 */
function isEmptyMapping(value: unknown): boolean {
  return value === null || (typeof value === "object" && Object.values(value).every(isEmptyMapping));
}
