/**
 * Validation of workloads, PodDisruptionBudgets, autoscalers and PriorityClasses
 * (pkg/apis/{apps,batch,policy,autoscaling,scheduling}/validation).
 */
import type { Field } from "../field.ts";
import { DNS_LABEL, expectFormat, type StringFormat } from "./names.ts";
import {
  expectAtLeast,
  expectAtMost100Percent,
  expectOneOf,
  expectPresent,
  itemsOf,
  numberOf,
  presentKeys,
  type Rule,
  type Rules,
  textOf,
} from "./rule.ts";

const PROGRESS_DEADLINE_SECONDS = 600;
const INDEXED_PARALLELISM_MAX = 100_000;
/**
 * The length limit of a CronJob's name. A Job name has at most 63 characters, and the controller builds it by
 * appending a dash and up to ten digits to the CronJob's name.
 */
const CRON_JOB_NAME: StringFormat = {
  fits: (name) => name.length <= 52,
  expected: "a name of at most 52 characters, because the names of its Jobs add 11 more",
};

const checkHistory: Rule = (spec) => expectAtLeast(spec.at("revisionHistoryLimit"), 0);

export const WORKLOAD_RULES: Rules = {
  DeploymentSpec: (spec, object) => {
    checkHistory(spec, object);
    const deadline = spec.at("progressDeadlineSeconds");
    const ready = numberOf(spec.at("minReadySeconds"));
    if (numberOf(deadline, PROGRESS_DEADLINE_SECONDS) > ready) return;
    const what = `expected more than minReadySeconds, which is ${ready}`;
    deadline.problem(deadline.present ? what : `${what}; the default is ${PROGRESS_DEADLINE_SECONDS}`);
  },
  ReplicationControllerSpec: (spec) => {
    const labels = spec.in("template", "metadata", "labels");
    if (!spec.at("selector").present && !labels.present)
      spec.at("selector").reportMissing("a selector, or labels of the template");
  },
  RollingUpdateDeployment: (rolling) => expectAtMost100Percent(rolling.at("maxUnavailable")),
  StatefulSet: (object) => expectFormat(object.in("metadata", "name").tolerant(), DNS_LABEL),
  StatefulSetSpec: (spec) => {
    expectFormat(spec.at("serviceName"), DNS_LABEL);
    expectAtLeast(spec.in("ordinals", "start"), 0);
    for (const claim of itemsOf(spec.at("volumeClaimTemplates")))
      expectFormat(claim.in("metadata", "name").tolerant(), DNS_LABEL);
    const { rollingUpdate, type } = {
      rollingUpdate: spec.in("updateStrategy", "rollingUpdate"),
      type: spec.in("updateStrategy", "type"),
    };
    if (type.value === "OnDelete" && rollingUpdate.present)
      rollingUpdate.problem("not allowed with the type OnDelete", { hideValue: true });
  },
  DaemonSetSpec: checkHistory,
  RollingUpdateDaemonSet: (rolling) => {
    const unavailable = rolling.at("maxUnavailable");
    expectAtMost100Percent(rolling.at("maxSurge"));
    expectAtMost100Percent(unavailable);
    if (isZero(unavailable) && (!rolling.at("maxSurge").present || isZero(rolling.at("maxSurge"))))
      unavailable.problem("expected more than 0 when maxSurge is 0");
  },
  RuntimeClass: (object) => expectFormat(object.at("handler"), DNS_LABEL),
  CronJob: (object) => expectFormat(object.in("metadata", "name").tolerant(), CRON_JOB_NAME),
  CronJobSpec: (spec) => {
    for (const name of ["successfulJobsHistoryLimit", "failedJobsHistoryLimit"])
      expectAtLeast(spec.at(name), 0);
  },
  JobSpec: checkJob,
  PodFailurePolicyRule: (rule) => {
    expectOneOf(rule, ["onExitCodes", "onPodConditions"], "a requirement");
    const codes = rule.at("onExitCodes");
    for (const value of itemsOf(codes.at("values"))) {
      if (value.value === 0 && codes.at("operator").value === "In")
        value.problem("expected a non-zero exit code with the operator In");
    }
  },
  PriorityClass: (object) => {
    const name = object.in("metadata", "name");
    if (textOf(name).startsWith("system-") && !SYSTEM_CLASSES.includes(textOf(name)))
      name.tolerant().problem("expected a name without the prefix system-, which is reserved for Kubernetes");
  },
  PodDisruptionBudgetSpec: (spec) => {
    for (const name of ["minAvailable", "maxUnavailable"]) expectAtMost100Percent(spec.at(name));
    spec.at("unhealthyPodEvictionPolicy").oneOf(["IfHealthyBudget", "AlwaysAllow"], "IfHealthyBudget");
  },
  HorizontalPodAutoscalerSpec: (spec) => checkTarget(spec.at("scaleTargetRef")),
  V1HorizontalPodAutoscalerSpec: (spec) => checkTarget(spec.at("scaleTargetRef")),
  HPAScalingRules: (rules) => {
    const policies = rules.at("policies");
    if (Array.isArray(policies.value) && policies.value.length === 0)
      policies.problem("expected at least one policy (omit the field to use the defaults)", {
        hideValue: true,
      });
  },
  MetricTarget: (target) => {
    const raw = target.at(target.at("value").present ? "value" : "averageValue");
    if (raw.present && target.at("averageUtilization").present)
      raw.problem("expected either a target value or averageUtilization, not both");
  },
};

const SYSTEM_CLASSES = ["system-node-critical", "system-cluster-critical"];

function isZero({ value }: Field): boolean {
  return value === 0 || value === "0%";
}

/**
 * Validates the scaleTargetRef of a HorizontalPodAutoscaler. Its apiVersion needs an API group, except for a
 * ReplicationController, which is the only scalable kind in the core group.
 */
function checkTarget(target: Field): void {
  const version = target.at("apiVersion");
  const kind = textOf(target.at("kind"));
  for (const name of ["kind", "name"]) expectPresent(target.at(name), `the ${name} of the scale target`);
  if (kind === "" || kind === "ReplicationController" || textOf(version).includes("/")) return;
  const message = `expected the apiVersion of the ${kind}, such as apps/v1, which the API server requires`;
  version.problem(message, { warning: "invalidValue" });
}

function checkJob(spec: Field): void {
  const isIndexed = spec.at("completionMode").value === "Indexed";
  const selector = spec.at("selector");
  // Allow the selector of a Job that was exported from a cluster, because the API server generated it.
  const isGenerated = selector.in("matchLabels", "batch.kubernetes.io/controller-uid").present;
  const isEmpty = [selector.at("matchLabels"), selector.at("matchExpressions")].every(
    (part) => presentKeys(part).length === 0 && itemsOf(part).length === 0,
  );
  const isManual = spec.at("manualSelector").value === true;
  if (isManual) expectPresent(selector, "a selector with manualSelector: true");
  if (!isEmpty && !isGenerated && !isManual)
    selector.problem(
      "only allowed with manualSelector: true, because the API server generates the selector",
      {
        hideValue: true,
      },
    );
  if (isIndexed && numberOf(spec.at("parallelism")) > INDEXED_PARALLELISM_MAX)
    spec
      .at("parallelism")
      .problem(`expected at most ${INDEXED_PARALLELISM_MAX} with completionMode: Indexed`);
  for (const name of ["backoffLimitPerIndex", "successPolicy"]) {
    if (spec.at(name).present && !isIndexed)
      spec.at(name).problem("requires completionMode: Indexed", { hideValue: true });
  }
  if (spec.at("maxFailedIndexes").present && !spec.at("backoffLimitPerIndex").present)
    spec.at("maxFailedIndexes").problem("requires backoffLimitPerIndex");
  if (!spec.at("podFailurePolicy").present) return;
  const restart = spec.in("template", "spec", "restartPolicy");
  if (restart.value === "OnFailure") restart.problem("expected Never in a Job with a podFailurePolicy");
  const replacement = spec.at("podReplacementPolicy");
  if (replacement.value === "TerminatingOrFailed")
    replacement.problem("expected Failed in a Job with a podFailurePolicy");
}
