/** From the files of a cluster to the stages of its pods. Times are seconds from the beginning. */
import { describe, expect, it } from "vitest";
import { SECOND } from "../../src/base/units/time.ts";
import { compareStages } from "../../src/drill/compare.ts";
import { knownCluster, reportingGaps } from "../../src/drill/evidence/known-cluster.ts";
import { AT_SNAPSHOT, instantText, readEvents, readLaterSnapshot } from "../../src/drill/evidence/read.ts";
import { timesWithoutPods, totalsOf } from "../../src/drill/objectives.ts";
import {
  type AffectedNode,
  clusterStages,
  type PodChange,
  podHistories,
  podLosses,
} from "../../src/drill/pod-histories.ts";
import type { Observation, Stage } from "../../src/drill/stages.ts";
import { Problems } from "../../src/kube/read/problems.ts";
import { NO_FILES, withTexts } from "../../src/kube/read/texts.ts";
import { modelWith, SERVICE, seconds } from "../hand-made.ts";
import { company } from "../outages/company.ts";
import { node, pod, workload } from "../scenario/init/fixtures.ts";
import { expecting, moment, stage } from "./hand-made-stages.ts";

describe("the files of a cluster", () => {
  const at = (time: number): string => instantText(seconds(time));
  const condition = (type: string, status: string, time: number) => ({
    type,
    status,
    lastTransitionTime: at(time),
  });
  const listOf = (...items: object[]) => ({ apiVersion: "v1", kind: "List", items });

  function read(reader: typeof readEvents, data: unknown) {
    const problems = new Problems();
    const { nodes, pods, gracePeriodUs } = reader(
      "file.json",
      withTexts(NO_FILES, "", [{ path: "file.json", text: JSON.stringify(data) }]),
      problems,
    );
    const changes = [...nodes, ...pods].map(({ change, atUs }) =>
      atUs === AT_SNAPSHOT ? change : `${change} ${atUs / SECOND}`,
    );
    return { changes, nodes, pods, gracePeriodUs, errors: problems.errorCount };
  }

  it.each([
    ["Running", "True", 0, {}, ["ready 9", "listedAfter"]],
    ["Running", "False", 1, {}, ["failing 5", "unhealthy 9", "listedAfter"]],
    ["Pending", "False", 0, { deletionTimestamp: at(50), deletionGracePeriodSeconds: 30 }, ["evicted 20"]],
  ])(
    "show a %s pod whose Ready is %s, with %i restarts and %j, as %j",
    (phase, ready, restartCount, metadata, expected) => {
      const one = {
        ...pod("web", "web", "n1"),
        metadata: { name: "web", creationTimestamp: at(1), ...metadata },
        status: {
          phase,
          conditions: [condition("PodScheduled", "True", 2), condition("Ready", ready, 9)],
          containerStatuses: [{ name: "main", restartCount, state: { running: { startedAt: at(5) } } }],
        },
      };
      expect(read(readLaterSnapshot, listOf(one))).toMatchObject({
        errors: 0,
        changes: ["created 1", "scheduled 2", "started 5", ...expected],
      });
    },
  );

  it.each([
    ["True", "ready 40"],
    ["Unknown", "notReady 40"],
  ])("show a node whose Ready is %s as %s, and need pods too", (status, change) => {
    const one = {
      ...node("n1", "a"),
      spec: { taints: [{ key: "node.kubernetes.io/unschedulable", effect: "NoSchedule", timeAdded: at(7) }] },
      status: {
        allocatable: { cpu: "1", memory: "1Gi", pods: "9" },
        conditions: [condition("Ready", status, 40)],
      },
    };
    expect(read(readLaterSnapshot, listOf(one))).toMatchObject({
      errors: 1,
      changes: [change, "other", "cordoned 7"],
    });
  });

  it("show the last grace period in the controller manager's command, also as two words", () => {
    const flag = "--node-monitor-grace-period";
    const one = {
      ...pod("manager", "manager", "n1"),
      metadata: { name: "manager", annotations: { "kubernetes.io/config.mirror": "1" } },
      spec: {
        nodeName: "n1",
        containers: [{ name: "main", image: "manager", command: [`${flag}=40s`, flag, "25s"] }],
      },
    };
    expect(read(readLaterSnapshot, listOf(one)).gracePeriodUs).toBe(seconds(25));
  });

  const event = { involvedObject: { kind: "Pod", name: "web" }, reason: "Started", eventTime: at(5) };

  it.each<[string, unknown, string[], number]>([
    ["an empty list", listOf(), [], 0],
    ["one event", event, ["started 5"], 0],
    ["an array with other objects", [event, {}], ["started 5"], 0],
    ["no event", listOf({}), [], 1],
    ["no list", [], [], 1],
    ["a time without a zone", { ...event, eventTime: "2027-03-01T10:00:00" }, [], 1],
    [
      "an init container",
      { ...event, involvedObject: { kind: "Pod", fieldPath: "spec.initContainers{setup}" } },
      [],
      0,
    ],
    [
      "combined events",
      { ...event, message: "(combined from similar events): x", lastTimestamp: at(9) },
      ["started 9"],
      0,
    ],
    ["an event that occurred once", { ...event, lastTimestamp: at(5) }, ["started 5"], 0],
  ])("are read as events if they have %s", (_, data, changes, errors) => {
    expect(read(readEvents, data)).toMatchObject({ changes, errors });
  });

  it("name a pod's node only if its kubelet reports, and the pod that preempted it", () => {
    const { pods } = read(readEvents, [
      { ...event, reportingComponent: "kubelet", reportingInstance: "n1" },
      {
        ...event,
        reportingComponent: "default-scheduler",
        reportingInstance: "n2",
        reason: "Preempted",
        message: "Preempted by pod 42 on node n1",
      },
    ]);
    expect(pods).toMatchObject([{ node: "n1" }, { node: undefined, by: "42" }]);
  });

  it("have pods that can replace each other, except in a StatefulSet", () => {
    const { ownersOf } = knownCluster(
      company(1, [workload("Deployment", "web", 1), workload("StatefulSet", "db", 1)]).model,
    );
    expect(["default/web-5d8f-abcde", "default/db-0", "default/debug"].map(ownersOf)).toEqual([
      { workload: "deployment/default/web", owner: "default/web-5d8f-" },
      { workload: "statefulset/default/db", owner: "default/db-0" },
      { workload: "pod/default/debug", owner: "default/debug" },
    ]);
  });

  it("can report simultaneous changes as far apart as the cluster's timers allow", () => {
    const model = modelWith({
      kubelet: { leaseRenewUs: seconds(10), leaseJitter: 0.5, statusPeriodUs: seconds(7) },
      controlPlane: { controllerManager: { nodeMonitorPeriodUs: seconds(4), clientQps: 10 } },
    });
    expect(reportingGaps(model)).toEqual({
      notReadyUs: seconds(15 + 2 * 4 + 110 / 10 + 1),
      cordonUs: seconds(2 * 7 + 1),
    });
  });
});

describe("the pods of a workload", () => {
  type Pods = Record<string, Partial<Record<PodChange, number>>>;
  const LOST: AffectedNode = { name: "n1", isDrained: false, out: moment(40), back: undefined };
  const DRAINED = { ...LOST, isDrained: true };
  const old = { listedBefore: -1, evicted: 20 };

  /** The pods whose names begin with "old" are on the affected node. */
  function incidentOf(times: Pods, affected: AffectedNode) {
    const transitions = Object.entries(times).flatMap(([name, own]) =>
      Object.entries(own).map(([change, time]) => ({
        pod: name,
        change: change as PodChange,
        node: name.startsWith("old") ? "n1" : "n2",
        ...moment(time),
      })),
    );
    const pods = podHistories(transitions, () => ({ workload: "web", owner: "web" }));
    return { pods, losses: podLosses(pods, [affected]) };
  }

  it.each<[string, Pods, (string | undefined)[]]>([
    [
      "a pod that is up to 5s older than the eviction",
      { old, early: { created: 14 }, next: { created: 15 } },
      ["next"],
    ],
    [
      "each new pod once, in order",
      {
        old2: { evicted: 21 },
        old,
        second: { created: 22, scheduled: 24 },
        first: { created: 22, scheduled: 23 },
        third: { created: 23 },
      },
      ["first", "second"],
    ],
    [
      "a new pod, if the later snapshot lacks them",
      { old: { listedBefore: -1 }, next: { created: 5, listedAfter: 90 } },
      ["next"],
    ],
    ["nothing, if they are still there", { old: { listedBefore: -1, listedAfter: 90 } }, []],
  ])("are replaced in a drain by %s", (_, times, expected) => {
    expect(incidentOf(times, DRAINED).losses.map(({ successor }) => successor?.pod)).toEqual(expected);
  });

  it.each<[string, Pods]>([
    ["scheduling/web", { old, next: { created: 20, listedAfter: 90 } }],
    ["ready/web", { old, next: { scheduled: 20, started: 25, listedAfter: 90 } }],
    ["start/web", { old: { listedBefore: -1, listedAfter: 90 } }],
  ])("that still wait in the later snapshot end with the open stage %s", (id, times) => {
    const stages = clusterStages([], incidentOf(times, { ...LOST, back: moment(80) }).losses);
    expect(stages.filter(({ openAtUs }) => openAtUs)).toMatchObject([{ id, openAtUs: seconds(90) }]);
    expect(stages.at(-1)?.id).toBe(id);
  });

  it("are numbered from the second, and a start says whether it includes a volume", () => {
    const { losses } = incidentOf(
      { old, old2: old, a: { created: 20 }, b: { created: 21, attached: 30, started: 35 } },
      LOST,
    );
    const stages = clusterStages([], losses);
    expect(stages[0]).toMatchObject({ text: "to evict web", object: "old" });
    expect(stages.filter(({ hasVolume }) => hasVolume)).toMatchObject([
      { text: "to start web (pod 2)", object: "b", source: "events.json" },
    ]);
  });

  const next = { created: 30, started: 40, ready: 50 };

  it.each<[string, Pods, AffectedNode, number, number | undefined]>([
    ["from the failure at 3s", { old, next }, LOST, 1, 47],
    [
      "from the last eviction until the first is Ready",
      { old, old2: { evicted: 25 }, next, late: { ...next, ready: 70 } },
      DRAINED,
      2,
      25,
    ],
    ["until the start, if the pod has failed since", { old, next: { ...next, failing: 45 } }, DRAINED, 1, 20],
    ["for no time, if the next was Ready first", { old, next: { created: 16, ready: 18 } }, DRAINED, 1, 0],
    ["never, if the scenario has another", { old, next }, LOST, 2, undefined],
    ["never, if the cluster has another", { old, next, other: { listedBefore: -1 } }, LOST, 1, undefined],
  ])("are all down %s", (_, times, affected, count, expected) => {
    expect(
      timesWithoutPods(incidentOf(times, affected), new Map([["web", count]]), seconds(3)).get("web"),
    ).toBe(expected && seconds(expected));
  });

  it.each([
    [["web"], 47],
    [["web", "canary"], 0],
    [["api"], 0],
  ])("that are down for 47s give a Service of %j an outage of at least %is", (workloads, time) => {
    const expectation = { ...expecting([stage("recovery", SERVICE)]), backends: { [SERVICE]: workloads } };
    expect(totalsOf(expectation, [], [], new Map([["web", seconds(47)]]))).toMatchObject([
      { us: seconds(time), isLowerBound: true },
    ]);
  });
});

describe("an observed stage", () => {
  const seen = (one: Stage, time: number): Observation => ({ ...one, ...moment(time) });

  it.each([
    [1, stage("dataLoss", "db", 5)],
    [3, stage("dataLoss", "db", 30)],
    [5, stage("step", "dr", 0)],
    [30, stage("step", "dr", 300)],
    [15, stage("detection", "", 20)],
    [10, stage("start", "db", 20, { hasVolume: true })],
    [8, stage("start", "web", 40)],
    [10, stage("ready", "web", 300)],
  ])("agrees within %is of %j", (tolerance, one) => {
    const resultAt = (more: number) =>
      compareStages(expecting([one]), [seen(one, (one.atUs ?? 0) / SECOND + more)], [])[0]?.result;
    expect([tolerance, tolerance + 0.5].map(resultAt)).toEqual(["agrees", "longer"]);
  });

  it("is a detection that differs if it does not fit into one spread with the runs", () => {
    const runs = [35, 40, 40].map((time) => [stage("detection", "", time)]);
    const resultAt = (time: number) =>
      compareStages(expecting(...runs), [seen(stage("detection", "", 40), time)], [])[0]?.result;
    expect([24, 25, 50, 51].map(resultAt)).toEqual(["shorter", "agrees", "agrees", "longer"]);
  });

  it.each([
    [125, 40, "not observed"],
    [126, 40, "not reached"],
    [126, undefined, "agrees"],
  ])("that began at 100s and is open at %is, if another run ends it at %s, is: %s", (time, end, result) => {
    const start = stage("start", "web", 20);
    const ready = (at?: number) => stage("ready", "web", at, { after: start.id });
    const open = { ...ready(), source: "", openAtUs: seconds(time) };
    expect(
      compareStages(expecting([start, ready(30)], [start, ready(end)]), [seen(start, 100), open], [])[1]
        ?.result,
    ).toBe(result);
  });

  it.each([
    ["scheduling", "agrees", 2],
    ["start", "agrees", 2],
    ["ready", "longer", 202],
  ] as const)("of the kind %s that ends after a late return of its node: %s", (kind, result, size) => {
    const [back, own] = [stage("nodesBack", "", 100), stage(kind, "web", 110)];
    expect(compareStages(expecting([back, own]), [seen(back, 300), seen(own, 312)], [])).toMatchObject([
      { result: "given" },
      { result, sizeUs: seconds(size) },
    ]);
  });
});
