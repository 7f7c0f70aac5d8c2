/** What the grouped scan has found out for one pod serves another only where it is true of that one, too. */
import { describe, expect, it } from "vitest";
import { RandomStreams } from "../../src/engine/random.js";
import type { Taint } from "../../src/kube/api/objects.js";
import { SchedulingFramework } from "../../src/policies/framework/framework.js";
import { Nominator } from "../../src/policies/framework/nominator.js";
import type { PluginFactory } from "../../src/policies/framework/types.js";
import { defaultProfile } from "../../src/policies/profiles.js";
import { registryWith } from "../../src/policies/registry.js";
import { LABEL_HOSTNAME, LABEL_ZONE } from "../../src/topology/topology.js";
import { type PodText, SmallCluster, selector, spreadOver, term } from "./small-cluster.js";

const TAINT: Taint = { key: "dedicated", value: "data", effect: "NoSchedule" };
const node = (name: string) => ({ name, labels: { [LABEL_HOSTNAME]: name, [LABEL_ZONE]: name } });

/** A copy of a plugin of the shelf that lets the pods of kube-system through. */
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

it("the shelf holds a user's factory as it was given", () => {
  const own = lenient("TaintToleration");
  expect(registryWith([own]).get(own.name)).toBe(own);
});

describe.each([true, false])("pod after pod (literal scan: %s)", (literalScan) => {
  /** Says where a pod would go. */
  function scheduler(cluster: SmallCluster, replaced?: string): (pod: PodText) => string {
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
        searchFromNodes: 1,
        literalScan,
      },
    );
    const pods = new Map<PodText, ReturnType<SmallCluster["pod"]>>();
    return (text) => {
      const pod = pods.get(text) ?? cluster.pod(text);
      pods.set(text, pod);
      const decision = framework.schedule(pod);
      return decision.kind === "scheduled"
        ? `${cache.node(decision.node).name} of ${decision.feasible}`
        : "nowhere";
    };
  }

  it.each([
    ["TaintToleration", [TAINT], "1"],
    ["NodeResourcesFit", [], "9000"],
  ])("a user's changed copy of %s is asked itself", (name, taints, cpu) => {
    const where = scheduler(new SmallCluster([{ ...node("a"), taints }]), name);
    expect([where({ namespace: "kube-system", cpu }), where({ cpu })]).toEqual(["a of 1", "nowhere"]);
  });

  it("spreading that honours taints counts the domains of each pod's own tolerations", () => {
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

  it("a namespace's new label lets a term concern a pod that none did before", () => {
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
