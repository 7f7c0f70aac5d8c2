/**
 * Checks how each step of a runbook has ended against the state of the cluster, without the code that decides it (law 16).
 *
 * For each kind of step, this reference knows a goal and the part of the state that the step is about. A step that claims
 * to have acted must have changed that part between its start and its end. One that claims not to have been needed must
 * have its goal hold. For example, a `restoreData` at a fixed time has acted only if the store went back to its backup.
 */
import { vi } from "vitest";
import { present } from "../../../../src/base/assert.ts";
import { outcomeOfStep } from "../../../../src/base/metrics/runbooks.ts";
import type { Application } from "../../../../src/cluster/applications/application.ts";
import { Leadership } from "../../../../src/cluster/applications/leadership.ts";
import type { DataStep } from "../../../../src/cluster/applications/rules/model.ts";
import type { Cluster } from "../../../../src/cluster/cluster.ts";
import { nodesOf, podKey, resolveTargets } from "../../../../src/cluster/failures/failure-targets.ts";
import { RunbookLog } from "../../../../src/cluster/manual-actions/runbook-log.ts";
import type { ActorModel, ActorStep } from "../../../../src/cluster/model/manual-actions.ts";
import type { ScenarioModel } from "../../../../src/cluster/model/model.ts";
import { TAINT_OUT_OF_SERVICE } from "../../../../src/kube/api/well-known.ts";
import type { Finding } from "../../../laws/law.ts";
import { unstartedCluster } from "../../scenarios.ts";

interface Reference {
  /** What the step changes. It is absent if the cluster does not show that. */
  state?(): unknown;
  /** What must hold at some time while it acts. */
  effect?(): boolean;
  goal(): boolean;
}

interface Watch {
  readonly reference: Reference;
  readonly before: string;
  hasChanged: boolean;
  hadEffect: boolean;
}

const NEVER = (): boolean => false;

/** Simulates the scenario. It has something to decide if a step that has a reference has ended without a refusal. */
export function unfoundedOutcomes(compiled: ScenarioModel): Finding {
  const violations: object[] = [];
  let isDecided = false;
  if (compiled.model.actors.length === 0) return { isDecided, violations };
  const cluster = unstartedCluster(compiled);
  const watches = new Map<RunbookLog, Watch>();
  const look = (watch: Watch): void => {
    const { state, effect } = watch.reference;
    watch.hasChanged ||= state === undefined || JSON.stringify(state()) !== watch.before;
    watch.hadEffect ||= effect?.() ?? true;
  };
  // Several steps can begin and end within one event, so the log's own calls mark these instants.
  const { act, endStep } = RunbookLog.prototype;
  const { order } = Leadership.prototype;
  const spies = [
    // A member that is promoted in an isolated centre becomes the leader, but never takes office, so no state shows it.
    vi.spyOn(Leadership.prototype, "order").mockImplementation(function (this: Leadership, ...parameters) {
      order.apply(this, parameters);
      for (const [log, watch] of watches) watch.hasChanged ||= log.steps.at(-1)?.kind === "promoteReplica";
    }),
    vi.spyOn(RunbookLog.prototype, "act").mockImplementation(function (this: RunbookLog, ...parameters) {
      act.apply(this, parameters);
      const actor = present(
        compiled.model.actors.find(({ name }) => name === this.actor),
        "the actor exists",
      );
      const reference = referenceOf(
        present(actor.steps[this.steps.length - 1], "the step exists"),
        actor,
        cluster,
      );
      if (reference === undefined) return;
      const before = JSON.stringify(reference.state?.());
      watches.set(this, { reference, before, hasChanged: false, hadEffect: false });
    }),
    vi.spyOn(RunbookLog.prototype, "endStep").mockImplementation(function (this: RunbookLog, ...parameters) {
      endStep.apply(this, parameters);
      const watch = watches.get(this);
      const step = present(this.steps.at(-1), "a step has ended");
      const outcome = outcomeOfStep(step);
      watches.delete(this);
      if (watch === undefined || outcome === "refused") return;
      look(watch);
      isDecided = true;
      const isFounded = outcome === "acted" ? watch.hasChanged && watch.hadEffect : watch.reference.goal();
      if (!isFounded) violations.push({ actor: this.actor, step: step.text, outcome, endUs: step.endUs });
    }),
  ];
  try {
    cluster.start();
    cluster.sim.observe(() => watches.forEach(look));
    cluster.sim.run(compiled.model.horizonUs);
  } finally {
    for (const spy of spies) spy.mockRestore();
  }
  return { isDecided, violations };
}

/** Waits and `reconfigure` have none, and neither has the maintenance of etcd's file, which etcd's own tests cover. */
function referenceOf(step: ActorStep, actor: ActorModel, cluster: Cluster): Reference | undefined {
  const { store, etcd, traffic, kubelets } = cluster;
  const workloads = [...store.deployments, ...store.statefulSets, ...store.daemonSets];
  const named = (wanted: { readonly namespace: string; readonly name: string }) =>
    workloads.filter(({ namespace, name }) => namespace === wanted.namespace && name === wanted.name);
  const etcdMembers = () =>
    cluster.core.model.controlPlane.etcd.members.map((_, member) => etcd.memberUp(member));
  if ("nodes" in step) return nodeReference(step, cluster);
  if ("of" in step && "centres" in step) return dataReference(step, actor, cluster);
  switch (step.kind) {
    case "scale": {
      const state = () => named(step).map((workload) => "replicas" in workload && workload.replicas);
      return { state, goal: () => state().includes(step.replicas) };
    }
    case "rolloutUndo":
      return { state: () => named(step).map(({ revision }) => revision), goal: NEVER };
    case "rolloutRestart":
      return { state: () => step.workloads.flatMap(named).map(({ revision }) => revision), goal: NEVER };
    case "deletePods": {
      const pods = [...store.livePods].filter((pod) =>
        [undefined, pod.workload, podKey(pod)].includes(step.of),
      );
      const isSelected = step.of !== undefined && step.in === undefined;
      return {
        ...(!step.claims && { state: () => pods.map(({ removed, deletingUs }) => [removed, deletingUs]) }),
        goal: () => !isSelected || pods.every((pod) => pod.removed || (!step.force && pod.deletingUs >= 0)),
      };
    }
    case "addNodes": {
      const state = () => step.added.map((node) => kubelets.hasMachine(node));
      return { state, goal: () => !state().includes(false) };
    }
    case "shiftTrafficFrom":
    case "restoreTrafficTo": {
      const state = () =>
        step.centres.map((centre) => [
          traffic.outcomes.shifts.isAvoided(centre),
          traffic.entryPoints?.awaitsFailback(centre),
        ]);
      const isAway = step.kind === "shiftTrafficFrom";
      return {
        state,
        goal: () => state().every(([isAvoided, isHeld]) => (isAway ? isAvoided : !isAvoided && !isHeld)),
      };
    }
    case "backup":
      return { effect: () => etcd.memberUp(step.member), goal: NEVER };
    case "restore":
    case "forceNewCluster":
      return { state: () => etcd.recoveries, goal: NEVER };
    case "fenceEtcd": {
      const areDown = () => !step.members.some((member) => etcd.memberUp(member));
      return { effect: areDown, goal: areDown };
    }
    case "addMember":
    case "promote":
    case "removeMember": {
      const { kind, member } = step;
      const goal = () =>
        typeof member !== "number" || etcd.voters().includes(member) === (kind !== "removeMember");
      // A fenced member is let back in without a change of the voters, and may start only later.
      return kind === "addMember" ? { goal } : { state: () => [etcd.voters(), etcdMembers()], goal };
    }
    default:
      return undefined;
  }
}

function nodeReference(
  step: Extract<ActorStep, { nodes: unknown }>,
  { core: { model }, store }: Cluster,
): Reference {
  const { kind, nodes: targets } = step;
  const ids =
    targets === "observed"
      ? store.nodes.map(({ id }) => id)
      : resolveTargets(targets, store.livePods).flatMap((target) => nodesOf(model.topology, target));
  const nodes = () =>
    ids.map((id) => {
      const { exists, unschedulable, taints, pods } = store.node(id);
      const isOut = taints.some(({ key }) => key === TAINT_OUT_OF_SERVICE);
      const drained = [...pods].filter(({ owner }) => owner.kind !== "DaemonSet").length;
      return { exists, unschedulable, isOut, drained: kind === "drain" ? drained : 0 };
    });
  const isMet = ({ exists, unschedulable, isOut, drained }: ReturnType<typeof nodes>[number]): boolean =>
    !exists ||
    {
      cordon: unschedulable,
      uncordon: !unschedulable,
      drain: unschedulable && drained === 0,
      outOfService: isOut,
      inService: !isOut,
      deleteNode: false,
      upgrade: false,
    }[kind];
  // Which nodes were observed is known only to the trigger.
  return { state: nodes, goal: () => (targets === "observed" ? nodes().some(isMet) : nodes().every(isMet)) };
}

function dataReference(step: DataStep, { trigger }: ActorModel, cluster: Cluster): Reference {
  const stores = (cluster.applications?.withPlaced ?? []).filter(
    ({ model }) => model.name === step.of || model.members.some(({ workload }) => workload === step.of),
  );
  const there = ({ members }: Application) =>
    members.all.filter((member) => members.centresOf(step).includes(members.homeOf(member)));
  const leadsThere = (store: Application): boolean =>
    there(store).some(({ pod }) =>
      store.model.serves === "quorum" ? store.serving.has(pod) : pod === store.primary,
    );
  const isMet = (store: Application): boolean => {
    const { members, model, withheld, isRelaxed } = store;
    const hasQuorum = members.running.some((member) => members.hasQuorum(member));
    return {
      fence: there(store).every(({ standing }) => standing === "fenced"),
      promoteReplica: leadsThere(store),
      switchover: leadsThere(store),
      forceQuorum: hasQuorum && there(store).some((member) => members.runs(member)),
      restoreData: trigger.kind !== "at" && leadsThere(store),
      rebuildReplica: there(store).every(({ standing, pod }) => standing === "active" && !withheld.has(pod)),
      relaxReplication: isRelaxed || model.replication.confirmations === 0,
      restoreReplication: !isRelaxed,
    }[step.kind];
  };
  const state = () =>
    stores.map(({ members, primary, withheld, isRelaxed, damage }) => [
      [primary?.id, withheld.size, isRelaxed, step.kind === "restoreData" && damage === undefined],
      [...members.all, ...members.oldSide.alive].map(({ standing, votes }) => [standing, votes]),
    ]);
  // Damaged data can also come back from a delayed replica, which is newer than the backup.
  const damaged = stores.filter(({ damage }) => damage !== undefined);
  return {
    state,
    ...(step.kind === "restoreData" && {
      effect: () =>
        damaged.length > 0
          ? damaged.some(({ damage }) => damage === undefined)
          : stores.some((store) => store.sinceBackupUs() === 0),
    }),
    goal: () => stores.some(isMet),
  };
}
