/**
 * Runs the scheduler against a fake API whose responses the test controls. The tests check that the
 * scheduler's cache of assumed pods stays correct when bind requests time out or fail.
 */
import { describe, expect, it } from "vitest";
import { SECOND } from "../../../src/base/units/time.ts";
import type { Api, ClusterCore, RequestOutcome } from "../../../src/cluster/core.ts";
import { Noise } from "../../../src/cluster/core.ts";
import { EVENT_NAMES, type EventName } from "../../../src/cluster/events.ts";
import type { Observer } from "../../../src/cluster/observer.ts";
import { Scheduler } from "../../../src/cluster/scheduler/scheduler.ts";
import { applyInitialObjects } from "../../../src/cluster/store/initial-objects.ts";
import { ClusterStore } from "../../../src/cluster/store/store.ts";
import type { ApiChange, ApiWrite } from "../../../src/cluster/store/writes.ts";
import { RandomStreams } from "../../../src/engine/random.ts";
import { type Handlers, Simulation } from "../../../src/engine/simulation.ts";
import { registryWith } from "../../../src/policies/registry.ts";
import { compiledOf } from "../scenarios.ts";

interface Sent {
  readonly operation: ApiWrite;
  readonly answer: (outcome: RequestOutcome) => void;
}

/**
 * Builds a scheduler that is already the leader, for `nodes` nodes of 2 CPUs. It receives watch events only
 * when the test calls `show()`.
 */
function schedulerOver(nodes: number) {
  const { model, policies } = compiledOf(`
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: bare }
spec:
  seed: "scheduler"
  horizon: 5m
  topology:
    sites:
      - name: metro
        centres:
          - { name: alpha, nodePools: [{ name: web, count: ${nodes}, allocatable: { cpu: "2", memory: 8Gi, pods: 20 } }] }
`);
  const policy = policies[0];
  if (policy === undefined) throw new Error("a study has a policy");
  const sim = new Simulation<EventName>(EVENT_NAMES);
  const store = new ClusterStore();
  applyInitialObjects(store, model);
  const streams = new RandomStreams("test/0");
  const sent: Sent[] = [];
  let dispatch = (_: ApiChange): void => {};
  const api = {
    client: () => ({
      submit: (operation: ApiWrite, done?: (outcome: RequestOutcome) => void) => {
        sent.push({ operation, answer: (outcome) => done?.(outcome) });
      },
      submitNoop: () => {},
      reset: () => {},
    }),
    unobservedPods: () => new Set<number>(),
    onDispatch: (listener: (centre: number, change: ApiChange) => void) => {
      dispatch = (change) => listener(0, change);
    },
  } as unknown as Api;
  const attempts: string[] = [];
  const attempt = ({ name }: { readonly name: string }): number => attempts.push(name);
  const observer = { attempt, unschedulable: () => {}, evicting: () => {} } as unknown as Observer;
  const noise = new Noise(streams, () => sim.now);
  const core = { model, sim, streams, store, api, observer, noise } as unknown as ClusterCore;
  const scheduler = new Scheduler(core, policy, registryWith(), () => []);
  const ignored = Object.fromEntries(EVENT_NAMES.map((name) => [name, () => {}]));
  sim.handle({ ...ignored, ...scheduler.handlers } as unknown as Handlers<EventName>);
  scheduler.onStartedLeading(0);

  let shown = store.revision;
  /** Delivers the pending watch events and lets the scheduler run. */
  const show = (seconds = 1): void => {
    while (shown < store.revision) dispatch(store.changes[shown++] as ApiChange);
    sim.run(sim.now + seconds * SECOND);
  };
  const create = (name: string, cpu: string, priority = 0) => {
    const { model: withPod } = compiledOf(
      `
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: pod }
spec:
  seed: "pod"
  horizon: 5m
  topology: { sites: [{ name: metro, centres: [{ name: alpha, nodePools: [{ name: web, count: 1, allocatable: { cpu: "2" } }] }] }] }
  workload: { manifests: [pod.yaml] }
`,
      {
        "pod.yaml": `
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata: { name: some }
value: ${priority}
---
apiVersion: v1
kind: Pod
metadata: { name: ${name} }
spec: { priorityClassName: some, containers: [{ name: c, image: c, resources: { requests: { cpu: ${cpu} } } }] }
`,
      },
    );
    const object = withPod.objects.find((one) => one.kind === "Pod");
    if (object?.kind !== "Pod") throw new Error("there is a pod");
    store.apply(
      {
        type: "createPod",
        pod: {
          namespace: "default",
          name,
          workload: name,
          template: { labels: {}, annotations: {}, spec: object.spec },
          owner: { kind: "None" },
          ordinal: 0,
          incarnation: 0,
          revision: 0,
          onlyNode: -1,
          durationUs: Number.POSITIVE_INFINITY,
        },
      },
      sim.now,
    );
    const pod = store.lastCreated;
    if (pod === undefined) throw new Error("the pod was made");
    return pod;
  };
  /**
   * Takes the scheduler's next API request, which must be a binding. Returns the node, the pod and a function
   * that answers the request.
   */
  const nextBind = () => {
    const next = sent.shift();
    if (next?.operation.type !== "bindPod") throw new Error(`a bind, not ${next?.operation.type}`);
    return { node: next.operation.node, pod: next.operation.pod, answer: next.answer };
  };
  return { sim, store, sent, attempts, show, create, nextBind };
}

describe("the scheduler", () => {
  it("accepts a bind that timed out but succeeded later", () => {
    const { store, sim, show, create, nextBind } = schedulerOver(2);
    const pod = create("first", "2");
    show();
    const given = nextBind();
    // Taint the node, so that the second attempt chooses the other one.
    const taint = { key: "closed", value: "", effect: "NoSchedule" } as const;
    store.apply({ type: "nodeTaints", node: given.node, add: [taint], remove: [] }, sim.now);
    show();
    given.answer("timeout");
    show(15);
    const again = nextBind();
    expect([again.pod, again.node]).toEqual([pod.id, 1 - given.node]);
    // The bind request that timed out is committed after all, so the second bind request gets a conflict.
    expect(store.apply({ type: "bindPod", pod: pod.id, node: given.node }, sim.now)).toBe("ok");
    show();
    again.answer("conflict");
    show();
    // The scheduler must have released the node that it chose in the second attempt, so a pod that needs a
    // whole node fits there.
    const third = create("third", "2");
    show();
    const last = nextBind();
    expect([last.pod, last.node]).toEqual([third.id, again.node]);
  });

  it("gives the capacity of a forgotten pod to a waiting pod", () => {
    const { store, sim, sent, show, create, nextBind } = schedulerOver(1);
    const first = create("first", "2");
    show();
    const bind = nextBind();
    const second = create("second", "2");
    show();
    const patch = sent.shift();
    expect(patch?.operation.type).toBe("podUnschedulable");
    patch?.answer("ok");
    show(5);
    expect(sent).toEqual([]);
    // The first pod is deleted before its bind request arrives, which frees the node. The scheduler must
    // retry the second pod after its back-off, and not leave it in the unschedulable queue for five minutes.
    store.apply({ type: "deletePod", pod: first.id, gracePeriodUs: 0 }, sim.now);
    bind.answer("notFound");
    show(12);
    expect(nextBind().pod).toBe(second.id);
  });

  it("retries a rejected pod when a node gets a taint or is uncordoned, but not when it is cordoned", () => {
    const { store, sim, sent, attempts, show, create } = schedulerOver(1);
    create("large", "3");
    const attemptsAfter = (change: () => void): number => {
      const before = attempts.length;
      change();
      show(12);
      for (const { answer } of sent.splice(0)) answer("ok");
      show(0);
      return attempts.length - before;
    };
    const cordon = (unschedulable: boolean) => () => {
      store.apply({ type: "nodeUnschedulable", node: 0, unschedulable }, sim.now);
    };
    const taint = { key: "node.kubernetes.io/unschedulable", value: "", effect: "NoSchedule" } as const;
    expect(attemptsAfter(() => {})).toBe(1);
    expect(attemptsAfter(cordon(true))).toBe(0);
    expect(
      attemptsAfter(() => store.apply({ type: "nodeTaints", node: 0, add: [taint], remove: [] }, sim.now)),
    ).toBe(1);
    expect(attemptsAfter(cordon(false))).toBe(1);
  });

  it("retries a preemptor whose victim no longer exists when it is evicted", () => {
    const { store, sim, show, create, nextBind, sent, attempts } = schedulerOver(1);
    const low = create("low", "2");
    show();
    const bind = nextBind();
    store.apply({ type: "bindPod", pod: low.id, node: bind.node }, sim.now);
    bind.answer("ok");
    create("high", "2", 1000);
    show();
    const answer = (type: ApiWrite["type"], outcome: RequestOutcome): void =>
      sent.find(({ operation }) => operation.type === type)?.answer(outcome);
    answer("podUnschedulable", "ok");
    show();
    expect(attempts).toEqual(["low", "high"]);
    answer("disruptionTarget", "notFound");
    answer("deletePod", "notFound");
    show();
    expect(attempts).toEqual(["low", "high", "high"]);
  });

  it("neither preempts nor nominates a node for a pod that was deleted during its scheduling cycle", () => {
    const { store, sim, show, create, nextBind, sent } = schedulerOver(1);
    const low = create("low", "2");
    show();
    const bind = nextBind();
    store.apply({ type: "bindPod", pod: low.id, node: bind.node }, sim.now);
    bind.answer("ok");
    show();
    const high = create("high", "2", 1000);
    show(0); // The scheduling cycle for `high` has begun but not finished.
    store.apply({ type: "deletePod", pod: high.id, gracePeriodUs: 0 }, sim.now);
    show();
    expect(sent.map(({ operation }) => operation.type)).toEqual([]);
    // The node is not reserved for the deleted pod, so another pod gets it once the low-priority pod is gone.
    store.apply({ type: "deletePod", pod: low.id, gracePeriodUs: 0 }, sim.now);
    show();
    const next = create("next", "2");
    show();
    expect(nextBind().pod).toBe(next.id);
  });
});
