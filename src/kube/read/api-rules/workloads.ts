/** Workload controllers, budgets, autoscalers (pkg/apis/{apps,batch,policy,autoscaling,scheduling}/validation). */
import type { Field } from "../field.js";
import { DNS_LABEL, expectForm, type Form } from "./names.js";
import {
  expectAtLeast,
  expectGiven,
  expectOneOf,
  expectShare,
  givenIn,
  itemsOf,
  numberOf,
  type Rule,
  type Rules,
  textOf,
} from "./rule.js";

const PROGRESS_DEADLINE_SECONDS = 600;
const INDEXED_PARALLELISM_MAX = 100_000;
/** 63 of a Job's name, without the "-" and the ten digits of the minute. */
const CRON_JOB_NAME: Form = {
  fits: (name) => name.length <= 52,
  expected: "a name of at most 52 letters, since its Jobs get 11 more",
};

const checkHistory: Rule = (spec) => expectAtLeast(spec.at("revisionHistoryLimit"), 0);

export const WORKLOAD_RULES: Rules = {
  DeploymentSpec: (spec, object) => {
    checkHistory(spec, object);
    const deadline = spec.at("progressDeadlineSeconds");
    const ready = numberOf(spec.at("minReadySeconds"));
    if (numberOf(deadline, PROGRESS_DEADLINE_SECONDS) > ready) return;
    const what = `expected more than minReadySeconds, which is ${ready}`;
    deadline.problem(deadline.present ? what : `${what}; without one it is ${PROGRESS_DEADLINE_SECONDS}`);
  },
  ReplicationControllerSpec: (spec) => {
    const labels = spec.in("template", "metadata", "labels");
    if (!spec.at("selector").present && !labels.present)
      spec.at("selector").problem("expected a selector, or labels of the template, but it is missing");
  },
  RollingUpdateDeployment: (rolling) => expectShare(rolling.at("maxUnavailable")),
  StatefulSet: (object) => expectForm(object.in("metadata", "name"), DNS_LABEL),
  StatefulSetSpec: (spec) => {
    expectForm(spec.at("serviceName"), DNS_LABEL);
    expectAtLeast(spec.in("ordinals", "start"), 0);
    for (const claim of itemsOf(spec.at("volumeClaimTemplates")))
      expectForm(claim.in("metadata", "name"), DNS_LABEL);
    const { rollingUpdate, type } = {
      rollingUpdate: spec.in("updateStrategy", "rollingUpdate"),
      type: spec.in("updateStrategy", "type"),
    };
    if (type.value === "OnDelete" && rollingUpdate.present)
      rollingUpdate.problem("expected none with the type OnDelete", { hideValue: true });
  },
  DaemonSetSpec: checkHistory,
  RollingUpdateDaemonSet: (rolling) => {
    const unavailable = rolling.at("maxUnavailable");
    expectShare(rolling.at("maxSurge"));
    expectShare(unavailable);
    if (isNone(unavailable) && (!rolling.at("maxSurge").present || isNone(rolling.at("maxSurge"))))
      unavailable.problem("expected more than 0 where maxSurge is 0");
  },
  RuntimeClass: (object) => expectForm(object.at("handler"), DNS_LABEL),
  CronJob: (object) => expectForm(object.in("metadata", "name"), CRON_JOB_NAME),
  CronJobSpec: (spec) => {
    for (const name of ["successfulJobsHistoryLimit", "failedJobsHistoryLimit"])
      expectAtLeast(spec.at(name), 0);
  },
  JobSpec: checkJob,
  PodFailurePolicyRule: (rule) => {
    expectOneOf(rule, ["onExitCodes", "onPodConditions"], "what the rule is about");
    const codes = rule.at("onExitCodes");
    for (const value of itemsOf(codes.at("values"))) {
      if (value.value === 0 && codes.at("operator").value === "In")
        value.problem("expected an exit code that is no success");
    }
  },
  PriorityClass: (object) => {
    const name = object.in("metadata", "name");
    if (textOf(name).startsWith("system-") && !SYSTEM_CLASSES.includes(textOf(name)))
      name.problem("expected a name without system-, which is kept for Kubernetes' own");
  },
  PodDisruptionBudgetSpec: (spec) => {
    for (const name of ["minAvailable", "maxUnavailable"]) expectShare(spec.at(name));
    spec.at("unhealthyPodEvictionPolicy").oneOf(["IfHealthyBudget", "AlwaysAllow"], "IfHealthyBudget");
  },
  HorizontalPodAutoscalerSpec: (spec) => checkTarget(spec.at("scaleTargetRef")),
  V1HorizontalPodAutoscalerSpec: (spec) => checkTarget(spec.at("scaleTargetRef")),
  HPAScalingRules: (rules) => {
    const policies = rules.at("policies");
    if (Array.isArray(policies.value) && policies.value.length === 0)
      policies.problem("expected at least one policy, or none of the field", { hideValue: true });
  },
  MetricTarget: (target) => {
    const raw = target.at(target.at("value").present ? "value" : "averageValue");
    if (raw.present && target.at("averageUtilization").present)
      raw.problem("expected either an amount or averageUtilization, not both");
  },
};

const SYSTEM_CLASSES = ["system-node-critical", "system-cluster-critical"];

function isNone({ value }: Field): boolean {
  return value === 0 || value === "0%";
}

/** The core group, whose kinds have no group in apiVersion, has one that can be scaled. */
function checkTarget(target: Field): void {
  const version = target.at("apiVersion");
  const kind = textOf(target.at("kind"));
  for (const name of ["kind", "name"]) expectGiven(target.at(name), `the ${name} of what is scaled`);
  if (kind === "" || kind === "ReplicationController" || textOf(version).includes("/")) return;
  const message = `expected the apiVersion of the ${kind}, such as apps/v1, without which the API server refuses this`;
  version.problem(message, { severity: "warning" });
}

function checkJob(spec: Field): void {
  const isIndexed = spec.at("completionMode").value === "Indexed";
  const selector = spec.at("selector");
  // A Job taken from a cluster has the one that was made for it.
  const isMade = selector.in("matchLabels", "batch.kubernetes.io/controller-uid").present;
  const isEmpty = [selector.at("matchLabels"), selector.at("matchExpressions")].every(
    (one) => givenIn(one).length === 0 && itemsOf(one).length === 0,
  );
  const isManual = spec.at("manualSelector").value === true;
  if (isManual) expectGiven(selector, "a selector with manualSelector: true");
  if (!isEmpty && !isMade && !isManual)
    selector.problem("expected none: the API server makes it, but for manualSelector: true", {
      hideValue: true,
    });
  if (isIndexed && numberOf(spec.at("parallelism")) > INDEXED_PARALLELISM_MAX)
    spec
      .at("parallelism")
      .problem(`expected at most ${INDEXED_PARALLELISM_MAX} with completionMode: Indexed`);
  for (const name of ["backoffLimitPerIndex", "successPolicy"]) {
    if (spec.at(name).present && !isIndexed)
      spec.at(name).problem("expected completionMode: Indexed beside it", { hideValue: true });
  }
  if (spec.at("maxFailedIndexes").present && !spec.at("backoffLimitPerIndex").present)
    spec.at("maxFailedIndexes").problem("expected backoffLimitPerIndex beside it");
  if (!spec.at("podFailurePolicy").present) return;
  const restart = spec.in("template", "spec", "restartPolicy");
  if (restart.value === "OnFailure") restart.problem("expected Never beside podFailurePolicy");
  const replacement = spec.at("podReplacementPolicy");
  if (replacement.value === "TerminatingOrFailed")
    replacement.problem("expected Failed beside podFailurePolicy");
}
