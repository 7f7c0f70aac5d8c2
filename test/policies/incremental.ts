/**
 * Preemption updates a plugin's PreFilter state with AddPod and RemovePod instead of recomputing it. This
 * helper checks that the updated state equals a freshly computed one.
 */
import * as fc from "fast-check";
import { expect } from "vitest";
import { Overlay } from "../../src/policies/framework/overlay.ts";
import type { Plugin, PluginFactory } from "../../src/policies/framework/plugin.ts";
import type { PodInfo } from "../../src/policies/framework/pod-info.ts";
import { NAMESPACES, nodes } from "./random-clusters.ts";
import { filterAll, SmallCluster, type TestNode, type TestPod } from "./small-cluster.ts";

/**
 * One change to a node's pods. If `text` is set, the pod that it describes is added. Otherwise the node's pod
 * at index `leaving` is removed. Both `node` and `leaving` wrap around if they are too large.
 */
type Change = { readonly node: number; readonly text?: TestPod | undefined; readonly leaving: number };

/**
 * Checks on random clusters that the plugin's PreFilter state stays equal to a fresh one while pods are added
 * and removed. Returns the number of cases compared, which excludes those in which PreFilter returned no
 * state.
 */
export async function checkIncremental(
  factory: PluginFactory,
  incoming: fc.Arbitrary<TestPod>,
  existing: fc.Arbitrary<TestPod>,
  numRuns: number,
  clusterOf = (testNodes: readonly TestNode[]) => new SmallCluster(testNodes, NAMESPACES),
): Promise<number> {
  const changes: fc.Arbitrary<readonly Change[]> = fc.array(
    fc.record({
      node: fc.nat({ max: 5 }),
      text: fc.option(existing, { nil: undefined }),
      leaving: fc.nat({ max: 9 }),
    }),
    { minLength: 1, maxLength: 8 },
  );
  let compared = 0;
  await fc.assert(
    fc.property(nodes(existing), incoming, changes, (testNodes, pod, steps) => {
      const cluster = clusterOf(testNodes);
      const plugin = cluster.plugin(factory);
      if (followChanges(cluster, plugin, cluster.pod(pod), steps)) compared++;
    }),
    { numRuns, seed: 20_250_601 },
  );
  return compared;
}

function followChanges(
  cluster: SmallCluster,
  plugin: Plugin,
  pod: PodInfo,
  steps: readonly Change[],
): boolean {
  const fresh = plugin.preFilter?.(cluster.cache, pod);
  if (fresh?.kind !== "state" || plugin.cloneState === undefined) return false;
  const before = filterAll(plugin, cluster.cache, pod, fresh.state);
  const overlay = new Overlay(cluster.cache);
  let state = plugin.cloneState(fresh.state);
  for (const { node: raw, text, leaving } of steps) {
    const node = raw % overlay.nodeOrder.length;
    const present = overlay.podsOn(node);
    const removed = present[leaving % Math.max(1, present.length)];
    if (text !== undefined) {
      const added = cluster.pod(text);
      overlay.addPod(added, node);
      plugin.addPod?.(state, overlay, pod, added, node);
    } else if (removed !== undefined) {
      overlay.removePod(removed, node);
      plugin.removePod?.(state, overlay, pod, removed, node);
    }
    const again = plugin.preFilter?.(overlay, pod);
    // Once the last relevant pod is gone, a fresh PreFilter returns Skip and has no state to compare. The
    // filter results must still be equal, which means that the updated state rejects no node.
    if (again?.kind === "state") expect(state).toEqual(again.state);
    expect(filterAll(plugin, overlay, pod, state)).toEqual(filterAll(plugin, overlay, pod));
    state = plugin.cloneState(state);
  }
  expect(filterAll(plugin, cluster.cache, pod, fresh.state), "the original state is untouched").toEqual(
    before,
  );
  expect(fresh).toEqual(plugin.preFilter?.(cluster.cache, pod));
  return true;
}
