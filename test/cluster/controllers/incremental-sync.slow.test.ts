/**
 * Differential tests: controllers that examine only what has changed must decide as they would after scanning
 * all pods.
 */
import { describe, expect, it } from "vitest";
import type { Micros } from "../../../src/base/units/time.ts";
import { DaemonSetNodes } from "../../../src/cluster/controllers/daemon-set-nodes.ts";
import { JobPods } from "../../../src/cluster/controllers/job-pods.ts";
import { PodSlots } from "../../../src/cluster/controllers/pod-slots.ts";
import { isActive, isAvailable, isTerminating } from "../../../src/cluster/controllers/pods.ts";
import { ReplicaCounts } from "../../../src/cluster/controllers/replica-counts.ts";
import { StatefulSetOrdinals } from "../../../src/cluster/controllers/stateful-set-ordinals.ts";
import type { DaemonSetRecord, PodRecord, StatefulSetRecord } from "../../../src/cluster/store/records.ts";
import { isTerminal } from "../../../src/kube/api/pods.ts";
import type { DaemonEligibility } from "../../../src/kube/rules/daemon-pods.ts";
import { daemonSet, job, replicaSet, statefulSet } from "../workload-harness.ts";
import { referenceDaemonSetSync } from "./daemon-set-reference.ts";
import { RandomPods, SLOTS } from "./random-pods.ts";
import { type Action, referenceStatefulSetSync } from "./stateful-set-reference.ts";

const STEPS = 120;
const ids = (pods: Iterable<PodRecord>): number[] => Array.from(pods, ({ id }) => id);
const sortedIds = (pods: Iterable<PodRecord>): number[] => ids(pods).sort((a, b) => a - b);

function expectCounts(slots: PodSlots, set: DaemonSetRecord | StatefulSetRecord, now: Micros): void {
  const ready = [...set.pods].filter((pod) => pod.ready);
  const updated = [...set.pods].filter((pod) => pod.revision === set.revision);
  expect([
    slots.ready,
    slots.ofRevision(set.revision),
    slots.nonTerminatingOfRevision(set.revision),
    sortedIds(slots.notYetAvailable(now)),
  ]).toEqual([
    ready.length,
    updated.length,
    updated.filter((pod) => !isTerminating(pod)).length,
    ids(ready.filter((pod) => !isAvailable(pod, set.minReadySeconds, now))),
  ]);
}

describe("an incremental sync", () => {
  it("of a DaemonSet equals a scan of all nodes", () => {
    let updates = 0;
    for (let seed = 0; seed < 30; seed++) {
      const world = new RandomPods(seed, "DaemonSet", (pick) =>
        daemonSet("one", {
          maxSurge: pick({ absolute: 0 }, { absolute: 0 }, { absolute: 2 }, { percent: 30 }),
          maxUnavailable: pick({ absolute: 1 }, { percent: 50 }),
          minReadySeconds: pick(0, 3),
        }),
      );
      const { store } = world;
      const set = store.daemonSet(0);
      const [slots] = PodSlots.track(store, "DaemonSet") as [PodSlots];
      const eligible: DaemonEligibility[] = store.nodes.map(() => ({ run: true, keep: true }));
      const lead = () => new DaemonSetNodes(store, set, slots, (node) => eligible[node] as DaemonEligibility);
      let nodes = lead();
      for (let step = 0; step < STEPS; step++) {
        world.step(set.revision);
        const choice = world.below(30);
        if (choice < 2) world.write({ type: "newRevision", kind: "DaemonSet", id: 0 });
        else if (choice === 2) nodes = lead();
        else if (choice < 8) {
          const node = world.below(SLOTS);
          const run = world.below(3) > 0;
          eligible[node] = { run, keep: run || world.below(3) > 0 };
          slots.touch(node);
        } else if (choice < 14) continue;
        const { now } = world;
        const limit = world.pick(2, 250);
        if (step % 2 === 0) expectCounts(slots, set, now);
        const { missing, surplus } = nodes.manage(now, limit);
        const { create, remove } = nodes.update(now, limit);
        const all = referenceDaemonSetSync(set, eligible, now);
        expect([missing, ids(surplus), create, ids(remove)]).toEqual(
          [all.missing, ids(all.surplus), all.create, ids(all.remove)].map((list) => list.slice(0, limit)),
        );
        updates += create.length + remove.length;
        if (world.below(3) === 0) continue;
        for (const node of [...missing, ...create]) world.create(node, set.revision);
        for (const pod of [...surplus, ...remove]) world.delete(pod);
      }
    }
    expect(updates).toBeGreaterThan(1000);
  });

  it("of a StatefulSet equals a scan of all ordinals", () => {
    const plain = (action: Action) =>
      action.kind === "delete" ? ids(action.pods) : action.kind === "wait" ? "wait" : action;
    let deletions = 0;
    for (let seed = 0; seed < 50; seed++) {
      const world = new RandomPods(seed, "StatefulSet", (pick) =>
        statefulSet("one", 4, {
          podManagementPolicy: pick("OrderedReady", "Parallel"),
          partition: pick(0, 0, 2),
          maxUnavailable: pick({ absolute: 2 }, { percent: 50 }),
          minReadySeconds: pick(0, 3),
        }),
      );
      const { store } = world;
      const set = store.statefulSet(0);
      const lead = () => {
        const [slots] = PodSlots.track(store, "StatefulSet") as [PodSlots];
        return { slots, ordinals: new StatefulSetOrdinals(set, slots) };
      };
      let leader = lead();
      for (let step = 0; step < STEPS; step++) {
        world.step(set.revision);
        const choice = world.below(30);
        if (choice < 2) world.write({ type: "newRevision", kind: "StatefulSet", id: 0 });
        else if (choice < 4)
          world.write({ type: "scale", kind: "StatefulSet", id: 0, replicas: world.below(SLOTS) });
        else if (choice === 4) leader = lead();
        else if (choice < 9) continue;
        if (step % 2 === 0) expectCounts(leader.slots, set, world.now);
        const action = leader.ordinals.nextAction(world.now);
        expect(plain(action)).toEqual(plain(referenceStatefulSetSync(set, world.now)));
        if (action.kind === "create")
          for (const ordinal of action.ordinals) world.create(ordinal, set.revision);
        if (action.kind !== "delete") continue;
        deletions++;
        for (const pod of action.pods) world.delete(pod);
      }
    }
    expect(deletions).toBeGreaterThan(500);
  });

  it("of a Job finds the same pods and indexes as a full scan", () => {
    const completions = 12;
    for (let seed = 0; seed < 20; seed++) {
      const world = new RandomPods(seed, "Job", (pick) =>
        job("one", {
          completions,
          completionMode: "Indexed",
          podReplacementPolicy: pick("Failed", "TerminatingOrFailed"),
        }),
      );
      const record = world.store.job(0);
      const pods = new JobPods(record);
      world.store.listen((change) => "pod" in change && pods.update(change.pod));
      const reported = new Set<PodRecord>();
      for (let step = 0; step < STEPS; step++) {
        world.step(0);
        const [oldest] = pods.active;
        if (oldest !== undefined && world.below(4) === 0)
          world.write({ type: "podStatus", pod: oldest.id, phase: "Succeeded" });
        if (world.below(4) === 0) continue;
        const all = [...record.pods];
        const unended = all.filter((pod) => !isTerminal(pod));
        const working = record.replaceFailedOnly ? unended : all.filter(isActive);
        const pending = [...new Array(completions).keys()].filter(
          (index) => !record.doneIndexes.has(index) && !working.some(({ ordinal }) => ordinal === index),
        );
        const ended = pods.takeEnded().filter((pod) => !reported.has(pod));
        expect([
          ids(pods.active),
          sortedIds(pods.terminating),
          pods.ready,
          sortedIds(ended),
          pods.pendingIndexes(2),
        ]).toEqual([
          ids(all.filter(isActive)),
          ids(unended.filter(isTerminating)),
          all.filter(({ ready }) => ready).length,
          ids(all.filter((pod) => isTerminal(pod) && !reported.has(pod))),
          pending.slice(0, 2),
        ]);
        for (const pod of ended) reported.add(pod);
        if (working.length < 4) for (const index of pending.slice(0, 2)) world.create(index, 0);
      }
    }
  });

  it("of a Job finds an index pending again after an etcd restore has undone its completion", () => {
    const world = new RandomPods(0, "Job", () => job("one", { completions: 2, completionMode: "Indexed" }));
    const pods = new JobPods(world.store.job(0));
    world.store.listen((change) => "pod" in change && pods.update(change.pod));
    world.create(0, 0);
    world.write({ type: "podStatus", pod: 0, phase: "Succeeded" });
    expect(pods.pendingIndexes(2)).toEqual([1]);
    world.rollBack(2);
    expect(pods.pendingIndexes(2)).toEqual([0, 1]);
  });

  it.each([-3, Number.NaN])(
    "of a Job returns valid indexes after a snapshot's pod with index %d",
    (index) => {
      const world = new RandomPods(0, "Job", () => job("one", { completions: 2, completionMode: "Indexed" }));
      const pods = new JobPods(world.store.job(0));
      world.store.listen((change) => "pod" in change && pods.update(change.pod));
      world.create(index, 0);
      world.write({ type: "podStatus", pod: 0, phase: "Failed" });
      expect(pods.pendingIndexes(2)).toEqual([0, 1]);
    },
  );

  it("of a ReplicaSet counts as many available pods as a full scan", () => {
    for (let seed = 0; seed < 5; seed++) {
      const world = new RandomPods(seed, "ReplicaSet", () => replicaSet("one", 4, { minReadySeconds: 3 }));
      const set = world.store.replicaSet(0);
      const counts = new ReplicaCounts(world.store);
      for (let step = 0; step < STEPS; step++) {
        if (step % 3 === 0) world.create(step, 1);
        world.step(1);
        const ready = [...set.pods].filter((pod) => isActive(pod) && pod.ready);
        const notYetAvailable = ready.filter((pod) => !isAvailable(pod, 3, world.now));
        expect(sortedIds(counts.notYetAvailable(0, world.now))).toEqual(ids(notYetAvailable));
        expect(counts.settledStatus(set, world.now, true)?.availableReplicas).toBe(
          ready.length - notYetAvailable.length,
        );
      }
    }
  });
});
