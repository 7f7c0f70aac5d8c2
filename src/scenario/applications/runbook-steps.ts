/** Writes recoveries as the steps of a runbook, for `init --sites` and for the design search. */
import type { Recovery } from "../../cluster/applications/rules/recovery-steps.ts";
import type { Model } from "../../cluster/model/model.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import type { StepInput } from "../schema/actors.ts";

/** The placeholder for the time to fence etcd or one store. */
export const FENCE_TIME = "1m";

export interface RunbookPart {
  readonly steps: readonly StepInput[];
  readonly wayBack: readonly StepInput[];
}

export const NO_STEPS: RunbookPart = { steps: [], wayBack: [] };

interface Places {
  readonly lost: string;
  readonly successor: string;
}

/** `duration` is the time for a promotion or a forced quorum. A restore takes that of the backup. */
export function storePart(
  { steps, wayBack }: Recovery,
  of: string,
  { lost, successor }: Places,
  duration: StepInput["duration"],
): RunbookPart {
  const inputs = {
    fence: { fence: { of, in: lost } },
    promoteReplica: { promoteReplica: { of, in: successor }, duration },
    forceQuorum: { forceQuorum: { of, in: successor }, duration },
    restoreData: { restoreData: { of, in: successor } },
    relaxReplication: { relaxReplication: { of } },
    rebuildReplica: { rebuildReplica: { of, in: lost } },
    switchover: { switchover: { of, to: lost } },
    restoreReplication: { restoreReplication: { of } },
  };
  return { steps: steps.map((kind) => inputs[kind]), wayBack: wayBack.map((kind) => inputs[kind]) };
}

export function firstMemberIn(centre: string): string {
  return `etcd-${centre}-0`;
}

/** Restarts etcd from the member `survivor`. */
export function etcdPart(lost: string, survivor: string, duration: StepInput["duration"]): RunbookPart {
  return {
    steps: [{ fence: { of: "etcd", in: lost } }, { forceNewCluster: survivor, duration }],
    wayBack: [{ addMember: "all" }],
  };
}

/** The old members must be stopped before anything takes their place, and nothing should wait for a restore. */
export function joinedParts(parts: readonly RunbookPart[]): RunbookPart {
  const restores = ({ steps }: RunbookPart): number => Number(steps.some((step) => step.restoreData));
  const steps = parts.toSorted((a, b) => restores(a) - restores(b)).flatMap((part) => part.steps);
  return {
    steps: [...steps.filter(({ fence }) => fence), ...steps.filter(({ fence }) => !fence)],
    wayBack: parts.flatMap(({ wayBack }) => wayBack),
  };
}

/**
 * A store with one pod needs a new one, outside the lost place, before its backup can be restored. A StatefulSet replaces
 * no pod of a lost node, and a volume keeps a pod in its zone.
 */
export function withNewPods(
  { steps, wayBack }: RunbookPart,
  singles: readonly { readonly of: string; readonly hasClaims: boolean }[],
  { name, centres }: { readonly name: string; readonly centres: readonly string[] },
): RunbookPart {
  const deletions = singles
    .filter(({ of }) => steps.some((step) => step.restoreData?.of === of))
    .map(({ of, hasClaims: claims }) => ({
      deletePods: { of, in: name, force: true, ...(claims && { claims }) },
    }));
  if (deletions.length === 0) return { steps, wayBack };
  const nodes = centres.includes(name) ? { centre: name } : { site: name };
  const first = steps.findIndex((step) => step.restoreData);
  return {
    steps: steps.toSpliced(first, 0, { cordon: nodes }, ...deletions),
    // The replicas of the other stores can be rebuilt only on nodes that take pods again.
    wayBack: [{ uncordon: nodes }, ...wayBack],
  };
}

/** Kubernetes moves no pod back to a repaired site. A restart does, but only once the site's nodes are Ready. */
export function restartSteps(site: string, workloads: readonly string[]): StepInput[] {
  if (workloads.length === 0) return [];
  return [{ waitUntil: { nodesReady: { site } } }, { rolloutRestart: [...workloads] }];
}

/** Returns the Deployments whose restart neither stops them nor loses data. */
export function safeToRestart(model: Model): string[] {
  const {
    objects,
    applications = [],
    singleStores = [],
    unreplicatedStores = [],
    undetectedStores = [],
  } = model;
  const stores = [
    ...applications.flatMap(({ members }) => members.map(({ workload }) => workload)),
    ...singleStores.map(({ of }) => of),
    ...unreplicatedStores,
    ...undetectedStores,
  ];
  return objects.flatMap((object) => {
    if (object.kind !== "Deployment" || object.paused || object.strategy.type === "Recreate") return [];
    const hasClaim = object.template.spec.volumes.some(({ claimName }) => claimName !== undefined);
    return hasClaim || stores.includes(subjectOf(object)) ? [] : subjectOf(object);
  });
}

/** The way back begins with the wait for the lost location. */
export function allSteps({ steps, wayBack }: RunbookPart, lost: string): StepInput[] {
  return wayBack.length === 0 ? [...steps] : [...steps, { waitUntil: { reachable: lost } }, ...wayBack];
}
