import { describe, expect, it } from "vitest";
import { scopeText } from "../../../src/base/failures/target-names.ts";
import type { FailureTarget } from "../../../src/base/failures/targets.ts";
import {
  controlCentresOf,
  nameOf,
  nodesOf,
  processesIn,
  resolveTargets,
} from "../../../src/cluster/failures/failure-targets.ts";
import { CONTROL_PLANE, DB, modelWith, PENDING, podRecord, TOPOLOGY, WEB } from "../../hand-made.ts";

describe("a target of a failure", () => {
  const model = modelWith({ network: { entryPoints: [{ hosts: [{ name: "lb-0" }, { name: "lb-1" }] }] } });

  it.each<[string, FailureTarget, number[], number[]]>([
    ["node/a-web-1", { kind: "node", node: 1 }, [1], []],
    ["rack/b-r1", { kind: "rack", rack: 2 }, [2, 3], []],
    ["centre/b", { kind: "centre", centre: 1 }, [2, 3], [1]],
    ["site/metro", { kind: "site", site: 0 }, [0, 1, 2, 3], [0, 1]],
    ["link/c>a", { kind: "link", from: 2, to: 0 }, [], [2]],
    ["etcd/etcd-c", { kind: "etcdMember", member: 2 }, [], [2]],
    ["kube-apiserver/api-b", { kind: "apiServer", instance: 1 }, [], [1]],
    ["kube-controller-manager/b", { kind: "controllerManager", centre: 1 }, [], [1]],
    ["kube-scheduler/a", { kind: "scheduler", centre: 0 }, [], [0]],
    ["door/lb-1", { kind: "entryPoint", host: 1 }, [], []],
    [`node of/${WEB}`, { kind: "nodeOf", workload: WEB }, [], []],
    [`sandboxes of/${WEB}`, { kind: "podsOf", workload: WEB, what: "sandboxes" }, [], []],
  ])("%s has its name, its nodes and the centres of its processes", (scope, target, nodes, centres) => {
    expect(scopeText([nameOf(model, target)])).toBe(scope);
    expect(nodesOf(TOPOLOGY, target)).toEqual(nodes);
    expect(controlCentresOf(model, target)).toEqual(centres);
  });

  it("includes the control plane nodes that it covers, which are numbered after the centres", () => {
    const hosts = [0, 2].map((node) => ({ name: `cp-${node}`, node }));
    const hosted = modelWith({ controlPlane: { ...CONTROL_PLANE, hosts } });
    expect(controlCentresOf(hosted, { kind: "centre", centre: 1 })).toEqual([1, 4]);
    expect(controlCentresOf(hosted, { kind: "node", node: 1 })).toEqual([]);
  });

  it("stops every process of its centre", () => {
    expect(processesIn(model.controlPlane, 1)).toEqual([
      { kind: "etcdMember", member: 1 },
      { kind: "apiServer", instance: 1 },
      { kind: "controllerManager", centre: 1 },
      { kind: "scheduler", centre: 1 },
    ]);
    expect(processesIn(model.controlPlane, 2)).toEqual([{ kind: "etcdMember", member: 2 }]);
  });
});

describe("the node of a workload", () => {
  const pods = [
    podRecord(0, PENDING),
    podRecord(1, { node: 4, deletingUs: 1 }),
    podRecord(2, { node: 3, createdUs: 9 }),
    podRecord(4, { node: 2, createdUs: 5 }),
    podRecord(3, { node: 0, createdUs: 5 }),
    podRecord(5, { node: 1, workload: "deployment/shop/other" }),
  ];
  const rack: FailureTarget = { kind: "rack", rack: 1 };

  it.each([
    ["is that of its oldest active pod, with ties decided by id", WEB, [0]],
    ["can be that of a named pod", "pod/shop/web-2", [3]],
    ["is dropped if there is no such pod", DB, []],
  ])("%s", (_, workload, nodes) => {
    expect(resolveTargets([rack, { kind: "nodeOf", workload }], pods)).toEqual([
      rack,
      ...nodes.map((node) => ({ kind: "node", node })),
    ]);
  });
});
