/**
 * The scheduler's fast scan caches plugin results between pods. These tests check that a result is
 * not reused for a pod to which it does not apply.
 */
import { describe, expect, it } from "vitest";
import { RandomStreams } from "../../../src/engine/random.ts";
import type { Taint } from "../../../src/kube/api/tolerations.ts";
import { SchedulingFramework } from "../../../src/policies/framework/framework.ts";
import { Nominator } from "../../../src/policies/framework/nominator.ts";
import type { PluginFactory } from "../../../src/policies/framework/plugin.ts";
import { defaultProfile } from "../../../src/policies/profiles.ts";
import { registryWith } from "../../../src/policies/registry.ts";
import { LABEL_HOSTNAME, LABEL_ZONE } from "../../../src/topology/topology.ts";
import { SmallCluster, selector, spreadOver, type TestPod, term } from "../small-cluster.ts";

const TAINT: Taint = { key: "dedicated", value: "data", effect: "NoSchedule" };
const node = (name: string) => ({ name, labels: { [LABEL_HOSTNAME]: name, [LABEL_ZONE]: name } });

/**
 * Returns a copy of a built-in plugin, modified so that its filter accepts every pod in the kube-system
 * namespace.
 */
function lenient(name: string): PluginFactory {
  const base = registryWith().get(name) as PluginFactory;
  return {
    ...base,
    name: "Lenient",
    create: (args, context) => {
      const plugin = base.create(args, context);
      return {
        ...plugin,
        filter: (view, pod, id, state) =>
          pod.shape.namespace === "kube-system" ? undefined : plugin.filter?.(view, pod, id, state),
      };
    },
  };
}

it("the registry stores a user's factory unchanged", () => {
  const own = lenient("TaintToleration");
  expect(registryWith([own]).get(own.name)).toBe(own);
});

describe.each([true, false])("consecutive pods (reference scan: %s)", (referenceScan) => {
  /** Returns a function that reports where a pod would be scheduled. */
  function scheduler(cluster: SmallCluster, replaced?: string): (pod: TestPod) => string {
    const { cache } = cluster;
    const plugins = defaultProfile().plugins.map((entry) =>
      entry.name === replaced ? { ...entry, name: "Lenient" } : entry,
    );
    const framework = new SchedulingFramework(
      { ...defaultProfile(), plugins },
      registryWith(replaced === undefined ? [] : [lenient(replaced)]),
      {
        cache,
        nominator: new Nominator(),
        streams: new RandomStreams("shared"),
        podDisruptionBudgets: () => [],
        referenceScan,
      },
    );
    const pods = new Map<TestPod, ReturnType<SmallCluster["pod"]>>();
    return (testPod) => {
      const pod = pods.get(testPod) ?? cluster.pod(testPod);
      pods.set(testPod, pod);
      const decision = framework.schedule(pod);
      return decision.kind === "scheduled"
        ? `${cache.node(decision.node).name} of ${decision.feasible}`
        : "nowhere";
    };
  }

  it.each([
    ["TaintToleration", [TAINT], "1"],
    ["NodeResourcesFit", [], "9000"],
  ])("a user's modified copy of %s has its own filter called", (name, taints, cpu) => {
    const where = scheduler(new SmallCluster([{ ...node("a"), taints }]), name);
    expect([where({ namespace: "kube-system", cpu }), where({ cpu })]).toEqual(["a of 1", "nowhere"]);
  });

  it("spreading with nodeTaintsPolicy Honor uses each pod's own tolerations", () => {
    const labels = { app: "a" };
    const where = scheduler(
      new SmallCluster([
        { ...node("a"), pods: [{ labels }] },
        { ...node("b"), taints: [TAINT] },
      ]),
    );
    const pod = { labels, spread: [spreadOver(LABEL_ZONE, { nodeTaintsPolicy: "Honor" })] };
    expect([where(pod), where({ ...pod, tolerations: [{ ...TAINT, operator: "Equal" }] })]).toEqual([
      "a of 1",
      "b of 1",
    ]);
  });

  it("a new namespace label makes a term apply to a pod that it did not select before", () => {
    const required = [
      term(LABEL_HOSTNAME, selector({ app: "a" }), { namespaceSelector: selector({ team: "red" }) }),
    ];
    const cluster = new SmallCluster([
      { ...node("a"), pods: [{ affinity: { podAntiAffinity: { required, preferred: [] } } }] },
    ]);
    const where = scheduler(cluster);
    const pod = { namespace: "shop", labels: { app: "a" } };
    expect(where(pod)).toBe("a of 1");
    cluster.cache.setNamespaceLabels("shop", { team: "red" });
    expect(where(pod)).toBe("nowhere");
  });
});
