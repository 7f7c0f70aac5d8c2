/** Tests what failures ask of the components, which are replaced by fakes that record their calls. */
import { describe, expect, it } from "vitest";
import type { FailureTarget } from "../../../src/base/failures/targets.ts";
import type { ClusterCore } from "../../../src/cluster/core.ts";
import { ClusterFaults, type FallibleParts } from "../../../src/cluster/failures/cluster-faults.ts";
import { Failures } from "../../../src/cluster/failures/failures.ts";
import { FaultCounts } from "../../../src/cluster/failures/fault-counts.ts";
import { repairOf } from "../../../src/cluster/failures/node-repairs.ts";
import type { Model } from "../../../src/cluster/model/model.ts";
import type { PodRecord } from "../../../src/cluster/store/records.ts";
import { RandomStreams } from "../../../src/engine/random.ts";
import {
  CONTROL_PLANE,
  constant,
  DB,
  failureModel,
  modelWith,
  type Partly,
  podRecord,
  seconds,
  WEB,
} from "../../hand-made.ts";

type Callback = (...args: unknown[]) => unknown;

/** A method of a fake returns true, unless `refusing` has its name. A drain returns the function that abandons it. */
function fakeCluster(fields: Partly<Model> = {}, livePods: readonly PodRecord[] = []) {
  const calls: string[] = [];
  const callbacks = new Map<string, Callback[]>();
  const refusing = new Set<string>();
  const fake = (part: string) =>
    new Proxy(
      {},
      {
        get: (_, method) =>
          method === "isolatedCentres"
            ? []
            : (...args: unknown[]) => {
                const name = `${part}.${String(method)}`;
                const given = args.filter((arg): arg is Callback => typeof arg === "function");
                callbacks.set(name, [...(callbacks.get(name) ?? []), ...given]);
                calls.push(
                  [name, ...args.filter((arg) => typeof arg !== "function" && typeof arg !== "object")].join(
                    " ",
                  ),
                );
                return name === "kubectl.drain" ? () => calls.push("drain abandoned") : !refusing.has(name);
              },
      },
    );
  const parts = new Proxy({}, { get: (_, part) => fake(String(part)) }) as FallibleParts;
  const schedule = (atUs: number, kind: string, ...args: number[]) =>
    calls.push(`at ${atUs} ${kind} ${args}`);
  const sim = { now: 0, schedule, kinds: { "failure-begin": "begin", "failure-end": "end" } };
  const core = {
    model: modelWith(fields),
    store: { livePods, pods: livePods },
    sim,
    streams: new RandomStreams("1"),
    noise: { us: () => 7 },
    network: parts.network,
    observer: fake("observer"),
    api: { availabilityMayHaveChanged: () => {} },
  } as unknown as ClusterCore;
  return {
    core,
    parts,
    sim,
    refusing,
    changed: () => void calls.push("changed"),
    /** Runs the action, and returns the calls that it caused. */
    callsOf(action: () => unknown): string[] {
      calls.length = 0;
      action();
      return [...calls];
    },
    /** Calls the callbacks that a method was given. */
    fire: (name: string, ...args: unknown[]) => [...(callbacks.get(name) ?? [])].map((one) => one(...args)),
  };
}

function faultsOf(fields: Partly<Model> = {}, pods: readonly PodRecord[] = []) {
  const cluster = fakeCluster(fields, pods);
  return { ...cluster, faults: new ClusterFaults(cluster.core, cluster.parts, cluster.changed) };
}

const NODE: FailureTarget = { kind: "node", node: 4 };
const CENTRE: FailureTarget = { kind: "centre", centre: 2 };
const MEMBER: FailureTarget = { kind: "etcdMember", member: 1 };
const LINK: FailureTarget = { kind: "link", from: 2, to: 0 };
const SLOW = { latency: 3, loss: 0 };
const SKEW = { byUs: -1, rate: 1 };
const POWER_OFF = ["network.powerOffNode 4", "kubelets.powerOff 4"];
const POWER_ON = ["network.powerOnNode 4", "kubelets.powerOn 4"];

describe("overlapping failures", () => {
  it("are counted for each process, and a repair needs a failure", () => {
    const counts = new FaultCounts();
    const added = [counts.add("scheduler", 0), counts.add("scheduler", 0)];
    const others = [counts.add("scheduler", 1), counts.add("apiServer", 0)];
    const removed = [counts.remove("scheduler", 0), counts.remove("scheduler", 0)];
    expect([added, others, removed]).toEqual([
      [true, false],
      [true, true],
      [false, true],
    ]);
    expect(() => counts.remove("scheduler", 0)).toThrow("is repaired only after it has failed");
  });

  it.each([
    ["kill", "restart", "etcd.crash 1", "etcd.restart 1"],
    ["pause", "resume", "etcd.pause 1", "etcd.resume 1"],
  ] as const)("%s a process once, and %s it only at the last repair", (inject, repair, first, last) => {
    const { faults, callsOf } = faultsOf();
    const steps = [inject, inject, repair, repair].map((step) => callsOf(() => faults[step](MEMBER)));
    expect(steps).toEqual([[first], [], [], [last]]);
  });

  it("leave a kubelet alone while another failure keeps its node off or isolated", () => {
    const { faults, callsOf, refusing } = faultsOf();
    const methods = ["powerOffNode", "powerOnNode", "isolateNode", "rejoinNode"];
    for (const method of methods) refusing.add(`network.${method}`);
    const steps = ["powerOff", "powerOn", "isolate", "rejoin"] as const;
    expect(steps.flatMap((step) => callsOf(() => faults[step](NODE)))).toEqual(
      methods.map((method) => `network.${method} 4`),
    );
  });
});

describe("a fault", () => {
  const cut = (verb: string) => ["2 0", "0 2", "2 1", "1 2"].map((ends) => `network.${verb} ${ends}`);
  const slowed = (verb: string, ...links: string[]) => links.map((ends) => `network.${verb} ${ends}`);

  it.each<[string, (faults: ClusterFaults) => void, string[]]>([
    [
      "powers off a centre",
      (faults) => faults.powerOff(CENTRE),
      ["network.powerOffCentre 2", "etcd.crash 2", ...POWER_OFF],
    ],
    ["isolates a node", (faults) => faults.isolate(NODE), ["network.isolateNode 4", "kubelets.isolate 4"]],
    ["rejoins a node", (faults) => faults.rejoin(NODE), ["network.rejoinNode 4", "kubelets.reconnect 4"]],
    ["isolates a centre by its links", (faults) => faults.isolate(CENTRE), cut("cut")],
    ["rejoins a centre", (faults) => faults.rejoin(CENTRE), cut("heal")],
    ["cuts a link one way", (faults) => faults.setLinkDown(LINK), ["network.cut 2 0"]],
    ["brings a link up", (faults) => faults.setLinkUp(LINK), ["network.heal 2 0"]],
    ["slows a disk", (faults) => faults.addSlowdown(MEMBER, SLOW), ["etcd.slow 1 3"]],
    ["restores a disk", (faults) => faults.removeSlowdown(MEMBER, SLOW), ["etcd.undoSlow 1 3"]],
    ["slows a link", (faults) => faults.addSlowdown(LINK, SLOW), slowed("addSlowdown", "2 0")],
    [
      "slows the network of a centre, inside too",
      (faults) => faults.addSlowdown({ kind: "centre", centre: 1 }, SLOW),
      slowed("addSlowdown", "1 0", "0 1", "1 2", "2 1", "1 1"),
    ],
    [
      "restores the network of a site",
      (faults) => faults.removeSlowdown({ kind: "site", site: 1 }, SLOW),
      slowed("removeSlowdown", "2 0", "0 2", "2 1", "1 2", "2 2"),
    ],
    ["drains a node", (faults) => faults.drain(NODE), ["kubectl.drain 4"]],
    ["uncordons a node", (faults) => faults.uncordon(NODE), ["kubectl.cordon 4 false"]],
    ["blocks the API", (faults) => faults.blockApi(NODE), ["kubelets.disconnectFromApi 4"]],
    ["unblocks the API", (faults) => faults.unblockApi(NODE), ["kubelets.reconnectToApi 4"]],
    ["reports NotReady", (faults) => faults.reportReady(NODE, false), ["kubelets.setHealthy 4 false"]],
    ["skews a clock", (faults) => faults.skewClocks(NODE, SKEW), ["leases.addClockFault 4"]],
    ["corrects a clock", (faults) => faults.correctClocks(NODE, SKEW), ["leases.removeClockFault 4"]],
    [
      "expires a certificate",
      (faults) => faults.expireCertificate({ kind: "apiServer", instance: 1 }),
      ["api.expire 1"],
    ],
    ["renews a certificate", (faults) => faults.renewCertificate(MEMBER), ["etcd.renew 1"]],
    ["replaces an instance", (faults) => faults.replaceInstances(NODE), ["instances.replace 4"]],
    ["terminates an etcd member by killing it", (faults) => faults.terminate(MEMBER), ["etcd.crash 1"]],
    [
      "terminates a scheduler",
      (faults) => faults.terminate({ kind: "scheduler", centre: 1 }),
      ["schedulerElection.terminate 1", "schedulerElection.crash 1"],
    ],
    [
      "terminates a controller manager",
      (faults) => faults.terminate({ kind: "controllerManager", centre: 1 }),
      ["controllerElection.terminate 1", "controllerElection.crash 1"],
    ],
    [
      "terminates an entry point",
      (faults) => faults.terminate({ kind: "entryPoint", host: 1 }),
      ["entryPoints.terminate 1", "entryPoints.crash 1"],
    ],
  ])("%s", (_, action, expected) => {
    const { faults, callsOf } = faultsOf();
    expect(callsOf(() => action(faults))).toEqual(expected);
  });

  it("restarts the processes of a centre with its power", () => {
    const { faults, callsOf } = faultsOf();
    faults.powerOff(CENTRE);
    expect(callsOf(() => faults.powerOn(CENTRE))).toEqual([
      "network.powerOnCentre 2",
      "etcd.restart 2",
      ...POWER_ON,
    ]);
  });

  it("isolates a site from the other site and from a managed control plane, but not its centres from each other", () => {
    const { faults, callsOf } = faultsOf({
      controlPlane: { ...CONTROL_PLANE, hosts: [{ name: "cloud", node: -1 }] },
    });
    expect(callsOf(() => faults.isolate({ kind: "site", site: 0 }))).toEqual(
      ["0 2", "2 0", "1 2", "2 1", "0 3", "3 0", "1 3", "3 1"].map((ends) => `network.cut ${ends}`),
    );
  });

  it("stops the processes of a control plane node once, until the node has booted", () => {
    const etcd = { members: [{ name: "etcd", centre: 3 }] };
    const { faults, callsOf, fire } = faultsOf({
      controlPlane: { ...CONTROL_PLANE, etcd, hosts: [{ name: "cp", node: 4 }] },
    });
    expect(callsOf(() => faults.powerOff(NODE))).toEqual([...POWER_OFF, "etcd.crash 0"]);
    expect(callsOf(() => faults.powerOn(NODE))).toEqual(POWER_ON);
    expect(callsOf(() => faults.powerOff(NODE))).toEqual(POWER_OFF);
    expect(callsOf(() => fire("kubelets.onBoot", 4))).toEqual(["etcd.restart 0"]);
    expect(callsOf(() => fire("kubelets.onBoot", 4))).toEqual([]);
  });

  it("crashes the pods of a workload at each start, until the last failure is repaired", () => {
    const pods = [podRecord(0), podRecord(1, { workload: DB })];
    const { faults, callsOf, fire } = faultsOf({}, pods);
    const once: FailureTarget = { kind: "podsOf", workload: "pod/shop/web-1", what: "sandboxes" };
    const lasting: FailureTarget = { kind: "podsOf", workload: WEB, what: "containers", untilRepair: true };
    const crashing = () => pods.map((pod) => fire("kubelets.crashOnStart", pod).at(-1));
    expect(callsOf(() => faults.kill(once))).toEqual(["observer.podFailed crash", "kubelets.crash true"]);
    expect(callsOf(() => faults.restart(once))).toEqual([]);
    expect(callsOf(() => faults.kill(lasting))).toContain("kubelets.crash false");
    expect(callsOf(crashing)).toEqual(["observer.podFailed crash"]);
    faults.kill(lasting);
    faults.restart(lasting);
    expect(crashing()).toEqual([true, false]);
    faults.restart(lasting);
    faults.kill({ ...once, untilRepair: true });
    expect(crashing()).toEqual([false, true]);
  });
});

describe("a graceful shutdown", () => {
  it("runs once, and then takes the power once for each request", () => {
    const { faults, callsOf, fire } = faultsOf();
    expect([1, 2].flatMap(() => callsOf(() => faults.shutDown(NODE)))).toEqual(["kubelets.shutDown 4"]);
    expect(callsOf(() => fire("kubelets.shutDown"))).toEqual([...POWER_OFF, ...POWER_OFF, "changed"]);
    expect(callsOf(() => faults.startUp(NODE))).toEqual(POWER_ON);
  });

  it.each([
    ["startUp", POWER_ON],
    ["powerOff", POWER_OFF],
  ] as const)("is completed first by %s", (step, then) => {
    const { faults, callsOf } = faultsOf();
    faults.shutDown(NODE);
    expect(callsOf(() => faults[step](NODE))).toEqual([...POWER_OFF, ...then]);
  });
});

describe("the termination of an instance", () => {
  const terminated = ["instances.exists 4", ...POWER_OFF, "instances.terminate 4"];

  it("keeps the node off until a new instance is delivered", () => {
    const { faults, callsOf, fire } = faultsOf();
    expect(callsOf(() => faults.terminateInstances(NODE, 0))).toEqual(terminated);
    expect(callsOf(() => fire("instances.onDelivery", 4))).toEqual([...POWER_ON, "changed"]);
    expect(callsOf(() => fire("instances.onDelivery", 4))).toEqual([]);
  });

  it("follows a drain for the notice period, unless the instance is gone by then", () => {
    const { faults, callsOf, fire, refusing } = faultsOf();
    const announce = () => callsOf(() => faults.terminateInstances(NODE, 120));
    const expire = () => callsOf(() => fire("kubectl.wait"));
    expect(announce()).toEqual(["instances.giveNotice 4", "kubectl.drain 4", "kubectl.wait 120"]);
    expect(expire()).toEqual(["instances.hasNotice 4", "drain abandoned", ...terminated, "changed"]);
    for (const method of ["hasNotice", "giveNotice", "exists"]) refusing.add(`instances.${method}`);
    expect([expire(), announce()]).toEqual([["instances.hasNotice 4"], ["instances.giveNotice 4"]]);
    expect(callsOf(() => faults.terminateInstances(NODE, 0))).toEqual(["instances.exists 4"]);
  });
});

function failuresOf(fields: Partly<Model>) {
  const cluster = fakeCluster(fields);
  const listener = { failureBegan() {}, failureEnded() {}, networkChanged: cluster.changed };
  const failures = new Failures(cluster.core, cluster.parts, listener);
  const begin = () => cluster.callsOf(() => failures.handlers["failure-begin"](0, 0));
  const end = () => cluster.callsOf(() => failures.handlers["failure-end"](0, 0));
  return { ...cluster, failures, begin, end };
}

describe("the times of a failure", () => {
  const random = (us: number) =>
    ({ kind: "random", timeToFailureUs: constant(us), notBeforeUs: 100 }) as const;

  it.each([
    [
      "are those that it lists",
      { kind: "at", timesUs: [5, 9] } as const,
      ["at 5 begin 0,0", "at 9 begin 0,1"],
    ],
    ["are at least 1 µs after the start", random(0), ["at 101 begin 0,0"]],
    ["can be at the horizon", random(900), ["at 1000 begin 0,0"]],
    ["are not after the horizon", random(901), []],
  ])("%s", (_, occurrence, expected) => {
    const { failures, callsOf } = failuresOf({
      horizonUs: 1000,
      failures: [failureModel("linkDown", [LINK], { occurrence })],
    });
    expect(callsOf(() => failures.start())).toEqual(expected);
  });

  it("count the next time to failure from the repair", () => {
    const failure = failureModel("linkDown", [LINK], { occurrence: random(200), repairUs: constant(30) });
    const { sim, begin, end } = failuresOf({ failures: [failure] });
    sim.now = 300;
    expect(begin()).toEqual([
      "observer.failure begin 0 0 330",
      "network.cut 2 0",
      "changed",
      "at 330 end 0,0",
    ]);
    sim.now = 330;
    expect(end()).toEqual(["network.heal 2 0", "observer.failure end 0 0", "changed", "at 530 begin 0,1"]);
    expect(end()).toEqual([]);
  });

  it("end for a node when a new machine takes its place, but not for the other targets", () => {
    const targets: FailureTarget[] = [NODE, { kind: "node", node: 0 }, CENTRE];
    const { begin, end, callsOf, fire } = failuresOf({ failures: [failureModel("notReady", targets)] });
    begin();
    expect(callsOf(() => fire("instances.onDelivery", 1))).toEqual([]);
    expect(callsOf(() => fire("instances.onDelivery", 4))).toEqual(["kubelets.setHealthy 4 true", "changed"]);
    expect(end().slice(0, -2)).toEqual(["kubelets.setHealthy 0 true", "kubelets.setHealthy 4 true"]);
  });

  it("begin at the start for the nodes that a snapshot shows as down", () => {
    const { failures, callsOf } = failuresOf({ downNodes: [4] });
    expect(callsOf(() => failures.start())).toEqual([...POWER_OFF, "changed"]);
    expect(callsOf(() => failures.machines.start(4))).toEqual([...POWER_ON, "changed"]);
    expect(callsOf(() => failures.machines.shutDown(4))).toEqual(["kubelets.shutDown 4", "changed"]);
  });
});

describe("a provider's repair of a node", () => {
  const reported = [
    "network.isCentrePowered 2",
    "observer.condition repair/4",
    "observer.condition repair/4 ",
  ];

  it("counts from the failure, or from the time at which the node is NotReady", () => {
    expect(repairOf(modelWith({ provider: "gke" }), 4)).toMatchObject({
      action: "restart",
      afterUs: seconds(330),
    });
    expect(repairOf(modelWith({ provider: "aks" }), 4)?.afterUs).toBe(seconds(40 + 300));
    expect(repairOf(modelWith(), 4)).toBeUndefined();
    const controlPlane = { ...CONTROL_PLANE, hosts: [{ name: "cp", node: 4 }] };
    expect(repairOf(modelWith({ provider: "gke", controlPlane }), 4)).toBeUndefined();
  });

  it.each([
    ["a rack", failureModel("power", [{ kind: "rack", rack: 3 }])],
    ["an isolated node", failureModel("isolate", [NODE])],
  ])("is not attempted for %s", (_, failure) => {
    expect(
      failuresOf({ provider: "gke", failures: [failure] })
        .begin()
        .join(),
    ).not.toContain("kubectl.wait");
  });

  it("waits while the centre has no power, and then ends the failure", () => {
    const { begin, callsOf, fire, refusing } = failuresOf({
      provider: "gke",
      failures: [failureModel("power", [NODE])],
    });
    const wait = `kubectl.wait ${seconds(330)}`;
    const attempt = () => callsOf(() => fire("kubectl.wait"));
    expect(begin().at(-1)).toBe(wait);
    refusing.add("network.isCentrePowered");
    expect(attempt()).toEqual(["network.isCentrePowered 2", wait]);
    refusing.clear();
    expect(attempt()).toEqual([...reported, ...POWER_ON, "observer.failure end 0 0", "changed"]);
    expect(attempt()).toEqual([]);
  });

  it.each([
    ["In", "c-web-0", false],
    ["In", "a-web-0", true],
    ["NotIn", "c-web-0", true],
  ] as const)(
    "with a volume on nodes %s [%s] brings a new instance: %s",
    (operator, hostname, isReplaced) => {
      const nodeAffinity = [
        {
          matchExpressions: [{ key: "kubernetes.io/hostname", operator, values: [hostname] }],
          matchFields: [],
        },
      ];
      const { begin, callsOf, fire } = failuresOf({
        provider: "eks",
        objects: [
          { kind: "Service" },
          { kind: "PersistentVolume", metadata: { name: "local" }, nodeAffinity },
        ],
        failures: [failureModel("power", [NODE])],
      });
      begin();
      expect(callsOf(() => fire("kubectl.wait"))).toContain("instances.terminate 4");
      expect(callsOf(() => fire("kubectl.wait"))).toEqual(isReplaced ? ["instances.replace 4"] : []);
    },
  );
});
