/** Lists what the user can change in a scenario, with the values at its start. */

import { SECOND } from "../../base/units/time.ts";
import { clustersOf } from "../../cluster/model/clusters.ts";
import type { ActorStep } from "../../cluster/model/manual-actions.ts";
import type { Model } from "../../cluster/model/model.ts";
import { policyNames } from "../../experiments/input/policy-choice.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import { isScalable, subjectOf } from "../../kube/rules/workload-kinds.ts";
import { POLICY_REGISTRY } from "../../policies/registry.ts";
import { DEFAULT_POLICY } from "../../scenario/compile/policies.ts";
import { ROLLOUT_KINDS } from "../../scenario/compile/workload.ts";
import { API_SERVER_DEFAULTS, SCENARIO_DEFAULTS } from "../../scenario/defaults.ts";
import type { ScenarioFile } from "../../scenario/scenario.ts";
import type { FailureInput } from "../../scenario/schema/failures.ts";
import type { ScenarioSpec } from "../../scenario/schema/scenario.ts";
import type { RepairField, TimerName } from "./changes.ts";

export interface Changeable {
  readonly replications: number;
  readonly horizonSeconds: number;
  readonly clusters: readonly ChangeableCluster[];
  /** The policies that the scenario lists. */
  readonly ownPolicies: readonly string[];
  /** The built-in policies that it does not list. */
  readonly otherPolicies: readonly string[];
  readonly restorable: readonly RestorableFailure[];
  /** The actors that change a timer or a policy during the run. */
  readonly reconfigurers: readonly { readonly name: string; readonly steps: readonly Reconfigured[] }[];
}

/** What a step `reconfigure` sets. */
export interface Reconfigured {
  /** An index into `Changeable.clusters`. */
  readonly cluster: number;
  readonly graceSeconds: number | undefined;
  readonly policy: string | undefined;
}

export interface ChangeableCluster {
  /** Undefined if the scenario has no `spec.clusters`. */
  readonly name: string | undefined;
  readonly workloads: readonly ScalableWorkload[];
  /** The nodes that the user can copy to add new nodes. There is one for each node pool of each centre. */
  readonly templateNodes: readonly string[];
  readonly timerSeconds: Readonly<Record<TimerName, number>>;
  /** The scheduler's policy. Only a run has one. */
  readonly policy?: string;
}

export interface ScalableWorkload {
  readonly kind: string;
  /** In the form `namespace/name`. */
  readonly name: string;
  /** Its name in results, such as `deployment/shop/web`. */
  readonly subject: string;
  readonly replicas: number;
  /** The entries of `workload.rollouts` that set its replicas. */
  readonly scalings: readonly { readonly atSeconds: number; readonly replicas: number }[];
}

/** A failure that occurs once, so that its time to repair can be changed without changing what came before. */
export interface RestorableFailure {
  /** Its name in results. */
  readonly name: string;
  /** Its index in `spec.failures`. */
  readonly entry: number;
  readonly field: RepairField;
  readonly atSeconds: number;
}

export function changeableOf(parsed: ScenarioFile, model: Model): Changeable {
  const { spec } = parsed.scenario;
  const ownPolicies = policyNames(parsed);
  const builtIn = POLICY_REGISTRY.filter(({ origin }) => origin === "research").map(({ name }) => name);
  return {
    replications: spec.replications ?? SCENARIO_DEFAULTS.replications,
    // The runs of an added failure can be longer than the file says.
    horizonSeconds: (model.earlyEnd?.writtenUs ?? model.horizonUs) / SECOND,
    clusters: clustersOf(model).map((cluster, index) => changeableCluster(spec, cluster.model, index)),
    ownPolicies,
    otherPolicies: [DEFAULT_POLICY, ...builtIn].filter((name) => !ownPolicies.includes(name)),
    restorable: restorableOf(spec.failures ?? [], model),
    reconfigurers: model.actors
      .map(({ name, steps }) => ({ name, steps: steps.flatMap(reconfiguredBy) }))
      .filter(({ steps }) => steps.length > 0),
  };
}

function changeableCluster(spec: ScenarioSpec, model: Model, index: number): ChangeableCluster {
  const own = spec.clusters?.[index];
  const templates = new Map<string, string>();
  for (const { name, centre, pool, joinsAtUs } of model.topology.nodes) {
    const key = `${centre}/${pool}`;
    // `topology.joining` finds the cluster of a node by the centre in its name, and otherwise takes the first.
    const isFound = index === 0 || name.startsWith(`${model.topology.centres[centre]?.name}-`);
    if (joinsAtUs === undefined && isFound && !templates.has(key)) templates.set(key, name);
  }
  return {
    name: own?.name,
    workloads: model.objects.flatMap((object) => scalableOf(object, model)),
    templateNodes: [...templates.values()],
    timerSeconds: {
      nodeMonitorGracePeriod: model.controlPlane.controllerManager.nodeMonitorGracePeriodUs / SECOND,
      defaultUnreachableTolerationSeconds:
        own?.controlPlane?.apiServer?.defaultUnreachableTolerationSeconds ??
        spec.controlPlane?.apiServer?.defaultUnreachableTolerationSeconds ??
        API_SERVER_DEFAULTS.defaultUnreachableTolerationSeconds,
    },
  };
}

function reconfiguredBy(step: ActorStep): Reconfigured[] {
  if (step.kind !== "reconfigure") return [];
  const { cluster = 0, nodeMonitorGracePeriodUs: graceUs, policy } = step;
  return [
    { cluster, graceSeconds: graceUs === undefined ? undefined : graceUs / SECOND, policy: policy?.name },
  ];
}

function scalableOf(object: KubernetesObject, { rollouts }: Model): ScalableWorkload[] {
  const { kind, metadata } = object;
  if (!isScalable(object) || !Object.values<string>(ROLLOUT_KINDS).includes(kind)) return [];
  // The ReplicaSet of a Deployment would be scaled back by its owner.
  if (metadata.ownerReferences.some(({ kind: owner }) => owner === "Deployment")) return [];
  const name = `${metadata.namespace}/${metadata.name}`;
  const scalings = rollouts
    .filter((rollout) => rollout.kind === kind && `${rollout.namespace}/${rollout.name}` === name)
    .flatMap(({ atUs, change }) =>
      change.kind === "scale" ? { atSeconds: atUs / SECOND, replicas: change.replicas } : [],
    );
  return [{ kind, name, subject: subjectOf(object), replicas: object.replicas, scalings }];
}

/**
 * The model has one failure for each entry, in order, except that a scope such as `eachZone` gives several. Those
 * are matched by name, and the unnamed entries after one cannot be matched.
 */
function restorableOf(entries: readonly FailureInput[], { failures }: Model): RestorableFailure[] {
  const firstExpanded = entries.findIndex(({ scope }) =>
    Object.keys(scope).some((key) => key.startsWith("each")),
  );
  return failures.flatMap(({ name, occurrence }, index) => {
    const isInOrder = firstExpanded < 0 || index < firstExpanded;
    const entry = isInOrder ? index : entries.findIndex((one) => isNamedBy(one, name));
    const written = entries[entry];
    const [atUs, again] = occurrence.kind === "at" ? occurrence.timesUs : [];
    if (written === undefined || atUs === undefined || again !== undefined) return [];
    const field = written.timeToRepair === undefined ? "for" : "timeToRepair";
    return [{ name, entry, field, atSeconds: atUs / SECOND }];
  });
}

/** With `separateRuns`, a run has only one of the entry's failures, so restoring that one restores no other. */
function isNamedBy({ name, separateRuns }: FailureInput, failure: string): boolean {
  return (
    name !== undefined && (failure === name || (separateRuns === true && failure.startsWith(`${name}/`)))
  );
}
