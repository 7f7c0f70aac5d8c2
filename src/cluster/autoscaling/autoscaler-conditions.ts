/** Records what a node autoscaler did during a run, and turns its reasons at the end into rows of conditions.csv. */
import type { ConditionRow, LaunchCount } from "../../base/metrics/conditions.ts";
import type { Micros } from "../../base/units/time.ts";
import type { ClusterCore } from "../core.ts";
import type { Launch, NodeGroups } from "./node-groups.ts";
import type { NodeRemovals } from "./node-removals.ts";
import type { NodeVerdict, PodVerdict } from "./rules/verdicts.ts";

interface Change {
  readonly group: string;
  readonly atUs: Micros;
}

export class AutoscalerConditions {
  readonly #core: ClusterCore;
  readonly #autoscaler: string;
  readonly #groups: NodeGroups;
  readonly #removed: Change[] = [];

  constructor(core: ClusterCore, autoscaler: string, groups: NodeGroups, removals: NodeRemovals) {
    this.#core = core;
    this.#autoscaler = autoscaler;
    this.#groups = groups;
    removals.onRemoval(({ model }) => this.#removed.push({ group: model.name, atUs: core.sim.now }));
  }

  rows({
    pods,
    nodes,
  }: {
    readonly pods: readonly PodVerdict[];
    readonly nodes: readonly NodeVerdict[];
  }): ConditionRow[] {
    const common = { of: "nodes", cause: null, fromUs: this.#core.model.horizonUs, untilUs: null } as const;
    const autoscaler = this.#autoscaler;
    const changed = (
      condition: "nodesAdded" | "nodesRemoved",
      changes: readonly Change[],
    ): ConditionRow[] => {
      const counts = Array.from(
        Map.groupBy(changes, ({ group }) => group),
        ([name, own]) => `${own.length} in ${name}`,
      );
      const period = { fromUs: changes[0]?.atUs ?? 0, untilUs: changes.at(-1)?.atUs ?? 0 };
      const row = { ...common, ...period, condition, amount: changes.length, detail: counts.join(", ") };
      return changes.length === 0 ? [] : [{ ...row, unit: "nodes", facts: { autoscaler } }];
    };
    const launches = this.#groups.launches();
    const lasting = nodes.filter(({ isPassing }) => !isPassing);
    return [
      ...changed("nodesAdded", launches).map((row) => ({
        ...row,
        facts: {
          autoscaler,
          launches: launchCounts(launches),
          outcomes: launches.map(({ group: pool, outcome, outcomeUs: atUs }) => ({ pool, outcome, atUs })),
          firstPodsUs: this.#firstPodsUs(launches.filter(({ outcome }) => outcome !== "providerDown")),
          ...(this.#core.model.autoscaling?.nodes?.autoscaler?.by === "cluster-autoscaler" && {
            hasProvisionTime: true as const,
          }),
        },
      })),
      ...changed("nodesRemoved", this.#removed),
      ...Array.from(
        Map.groupBy(pods, ({ text }) => text + this.#exhaustedText()),
        ([detail, own]): ConditionRow => {
          const workloads = [...new Set(own.flatMap(({ workload }) => workload ?? []))];
          const facts = {
            autoscaler,
            reason: detail,
            workloads,
            ...(own[0]?.groupToSplit && { groupToSplit: own[0].groupToSplit }),
            ...(own.every((one) => one.isBlockedByOwnRules) && { isBlockedByOwnRules: true }),
            ...(own.some((verdict) => verdict.hasGroupAtMaximum) && { hasGroupAtMaximum: true }),
          };
          return { ...common, condition: "noNewNode", amount: own.length, unit: "pods", detail, facts };
        },
      ),
      ...Array.from(
        Map.groupBy(lasting, ({ reason }) => reason),
        ([reason, own]): ConditionRow => {
          const { node = "", text = "" } = own[0] ?? {};
          const facts = { autoscaler, reason, nodes: node };
          return {
            ...common,
            condition: "nodesKept",
            amount: own.length,
            unit: "nodes",
            detail: text,
            facts,
          };
        },
      ),
    ];
  }

  /** When each launched node got its first pod, other than those of DaemonSets. */
  #firstPodsUs(launches: readonly Launch[]): Micros[] {
    if (launches.length === 0) return [];
    const pods = Map.groupBy(
      this.#core.store.pods.filter(({ owner }) => owner.kind !== "DaemonSet"),
      ({ node }) => node,
    );
    return launches.flatMap(({ node, atUs }) => {
      const times = (pods.get(node) ?? []).map(({ boundUs }) => boundUs).filter((us) => us > atUs);
      return times.length === 0 ? [] : times.reduce((a, b) => Math.min(a, b));
    });
  }

  /** The largest type has the most spare node ids. If they have run out, a refusal may be the simulation's own. */
  #exhaustedText(): string {
    const full = this.#groups.groups.find(({ model, size }) => model.isOpenEnded && size >= model.maxSize);
    return full === undefined
      ? ""
      : `; this may be because the simulation has only ${full.size} nodes for ${full.model.name}`;
  }
}

function launchCounts(launches: readonly Launch[]): LaunchCount[] {
  return [...Map.groupBy(launches, ({ outcome }) => outcome)].flatMap(([outcome, own]) =>
    Array.from(
      Map.groupBy(own, ({ group }) => group),
      ([pool, { length }]) => ({ pool, outcome, count: length }),
    ),
  );
}
