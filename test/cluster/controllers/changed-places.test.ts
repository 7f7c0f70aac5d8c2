/** Controllers that look only at what has changed do what they would after a walk over all pods. */
import { describe, expect, it } from "vitest";
import type { Micros } from "../../../src/base/units/time.js";
import { DaemonSetNodes } from "../../../src/cluster/controllers/daemon-set-nodes.js";
import { JobPods } from "../../../src/cluster/controllers/job-pods.js";
import { PodSlots } from "../../../src/cluster/controllers/pod-slots.js";
import { isActive, isAvailable, isTerminating } from "../../../src/cluster/controllers/pods.js";
import { ReplicaCounts } from "../../../src/cluster/controllers/replica-counts.js";
import { type Action, StatefulSetOrdinals } from "../../../src/cluster/controllers/stateful-set-ordinals.js";
import type { DaemonSetRecord, PodRecord, StatefulSetRecord } from "../../../src/cluster/store/records.js";
import { isTerminal } from "../../../src/kube/api/pods.js";
import type { DaemonEligibility } from "../../../src/kube/rules/daemon-pods.js";
import { daemonSet, job, replicaSet, statefulSet } from "../workload-harness.js";
import { daemonSetByWalk } from "./daemon-set-walk.js";
import { PLACES, RandomPods } from "./random-pods.js";
import { statefulSetByWalk } from "./stateful-set-walk.js";

const STEPS = 120;
const ids = (pods: Iterable<PodRecord>): number[] => Array.from(pods, ({ id }) => id);
const rising = (pods: Iterable<PodRecord>): number[] => ids(pods).sort((a, b) => a - b);

function expectCounts(places: PodSlots, set: DaemonSetRecord | StatefulSetRecord, now: Micros): void {
  const ready = [...set.pods].filter((pod) => pod.ready);
  const updated = [...set.pods].filter((pod) => pod.revision === set.revision);
  expect([
    places.ready,
    places.ofRevision(set.revision),
    places.nonTerminatingOfRevision(set.revision),
    rising(places.notYetAvailable(now)),
  ]).toEqual([
    ready.length,
    updated.length,
    updated.filter((pod) => !isTerminating(pod)).length,
    ids(ready.filter((pod) => !isAvailable(pod, set.minReadySeconds, now))),
  ]);
}

describe("a sync that looks at what has changed", () => {
  it("does for a DaemonSet what a walk over all nodes does", () => {
    let updates = 0;
    for (let seed = 0; seed < 30; seed++) {
      const life = new RandomPods(seed, "DaemonSet", (pick) =>
        daemonSet("one", {
          maxSurge: pick({ absolute: 0 }, { absolute: 0 }, { absolute: 2 }, { percent: 30 }),
          maxUnavailable: pick({ absolute: 1 }, { percent: 50 }),
          minReadySeconds: pick(0, 3),
        }),
      );
      const { store } = life;
      const set = store.daemonSet(0);
      const [places] = PodSlots.track(store, "DaemonSet") as [PodSlots];
      const eligible: DaemonEligibility[] = store.nodes.map(() => ({ run: true, keep: true }));
      const lead = () =>
        new DaemonSetNodes(store, set, places, (node) => eligible[node] as DaemonEligibility);
      let nodes = lead();
      for (let step = 0; step < STEPS; step++) {
        life.step(set.revision);
        const what = life.below(30);
        if (what < 2) life.write({ type: "newRevision", kind: "DaemonSet", id: 0 });
        else if (what === 2) nodes = lead();
        else if (what < 8) {
          const node = life.below(PLACES);
          const run = life.below(3) > 0;
          eligible[node] = { run, keep: run || life.below(3) > 0 };
          places.touch(node);
        } else if (what < 14) continue;
        const { now } = life;
        const most = life.pick(2, 250);
        if (step % 2 === 0) expectCounts(places, set, now);
        const { missing, surplus } = nodes.manage(now, most);
        const { create, remove } = nodes.update(now, most);
        const all = daemonSetByWalk(set, eligible, now);
        expect([missing, ids(surplus), create, ids(remove)]).toEqual(
          [all.missing, ids(all.surplus), all.create, ids(all.remove)].map((list) => list.slice(0, most)),
        );
        updates += create.length + remove.length;
        if (life.below(3) === 0) continue;
        for (const node of [...missing, ...create]) life.create(node, set.revision);
        for (const pod of [...surplus, ...remove]) life.delete(pod);
      }
    }
    expect(updates).toBeGreaterThan(1000);
  });

  it("does for a StatefulSet what a walk over all ordinals does", () => {
    const plain = (action: Action) => (action.kind === "delete" ? ids(action.pods) : action);
    let deletions = 0;
    for (let seed = 0; seed < 50; seed++) {
      const life = new RandomPods(seed, "StatefulSet", (pick) =>
        statefulSet("one", 4, {
          podManagementPolicy: pick("OrderedReady", "Parallel"),
          partition: pick(0, 0, 2),
          maxUnavailable: pick({ absolute: 2 }, { percent: 50 }),
          minReadySeconds: pick(0, 3),
        }),
      );
      const { store } = life;
      const set = store.statefulSet(0);
      const lead = () => {
        const [places] = PodSlots.track(store, "StatefulSet") as [PodSlots];
        return { places, ordinals: new StatefulSetOrdinals(set, places) };
      };
      let leader = lead();
      for (let step = 0; step < STEPS; step++) {
        life.step(set.revision);
        const what = life.below(30);
        if (what < 2) life.write({ type: "newRevision", kind: "StatefulSet", id: 0 });
        else if (what < 4)
          life.write({ type: "scale", kind: "StatefulSet", id: 0, replicas: life.below(PLACES) });
        else if (what === 4) leader = lead();
        else if (what < 9) continue;
        if (step % 2 === 0) expectCounts(leader.places, set, life.now);
        const action = leader.ordinals.nextAction(life.now);
        expect(plain(action)).toEqual(plain(statefulSetByWalk(set, life.now)));
        if (action.kind === "create")
          for (const ordinal of action.ordinals) life.create(ordinal, set.revision);
        if (action.kind !== "delete") continue;
        deletions++;
        for (const pod of action.pods) life.delete(pod);
      }
    }
    expect(deletions).toBeGreaterThan(500);
  });

  it("finds of a Job's pods and indexes what a walk does", () => {
    const completions = 12;
    for (let seed = 0; seed < 20; seed++) {
      const life = new RandomPods(seed, "Job", (pick) =>
        job("one", {
          completions,
          completionMode: "Indexed",
          podReplacementPolicy: pick("Failed", "TerminatingOrFailed"),
        }),
      );
      const record = life.store.job(0);
      const pods = new JobPods(record);
      life.store.listen((change) => "pod" in change && pods.update(change.pod));
      const told = new Set<PodRecord>();
      for (let step = 0; step < STEPS; step++) {
        life.step(0);
        const [oldest] = pods.active;
        if (oldest !== undefined && life.below(4) === 0)
          life.write({ type: "podStatus", pod: oldest.id, phase: "Succeeded" });
        if (life.below(4) === 0) continue;
        const all = [...record.pods];
        const unended = all.filter((pod) => !isTerminal(pod));
        const working = record.replaceFailedOnly ? unended : all.filter(isActive);
        const pending = [...new Array(completions).keys()].filter(
          (index) => !record.doneIndexes.has(index) && !working.some(({ ordinal }) => ordinal === index),
        );
        const ended = pods.takeEnded().filter((pod) => !told.has(pod));
        expect([
          ids(pods.active),
          rising(pods.terminating),
          pods.ready,
          rising(ended),
          pods.pendingIndexes(2),
        ]).toEqual([
          ids(all.filter(isActive)),
          ids(unended.filter(isTerminating)),
          all.filter(({ ready }) => ready).length,
          ids(all.filter((pod) => isTerminal(pod) && !told.has(pod))),
          pending.slice(0, 2),
        ]);
        for (const pod of ended) told.add(pod);
        if (working.length < 4) for (const index of pending.slice(0, 2)) life.create(index, 0);
      }
    }
  });

  it("finds a Job's index pending again that was done after the backup", () => {
    const life = new RandomPods(0, "Job", () => job("one", { completions: 2, completionMode: "Indexed" }));
    const pods = new JobPods(life.store.job(0));
    life.store.listen((change) => "pod" in change && pods.update(change.pod));
    life.create(0, 0);
    life.write({ type: "podStatus", pod: 0, phase: "Succeeded" });
    expect(pods.pendingIndexes(2)).toEqual([1]);
    life.goBack(2);
    expect(pods.pendingIndexes(2)).toEqual([0, 1]);
  });

  it.each([-3, Number.NaN])("hands out a Job's own indexes after a snapshot's pod with index %d", (index) => {
    const life = new RandomPods(0, "Job", () => job("one", { completions: 2, completionMode: "Indexed" }));
    const pods = new JobPods(life.store.job(0));
    life.store.listen((change) => "pod" in change && pods.update(change.pod));
    life.create(index, 0);
    life.write({ type: "podStatus", pod: 0, phase: "Failed" });
    expect(pods.pendingIndexes(2)).toEqual([0, 1]);
  });

  it("finds as many pods of a ReplicaSet available as a walk does", () => {
    for (let seed = 0; seed < 5; seed++) {
      const life = new RandomPods(seed, "ReplicaSet", () => replicaSet("one", 4, { minReadySeconds: 3 }));
      const set = life.store.replicaSet(0);
      const counts = new ReplicaCounts(life.store);
      for (let step = 0; step < STEPS; step++) {
        if (step % 3 === 0) life.create(step, 1);
        life.step(1);
        const ready = [...set.pods].filter((pod) => isActive(pod) && pod.ready);
        const ripening = ready.filter((pod) => !isAvailable(pod, 3, life.now));
        expect(rising(counts.notYetAvailable(0, life.now))).toEqual(ids(ripening));
        expect(counts.settledStatus(set, life.now, true)?.availableReplicas).toBe(
          ready.length - ripening.length,
        );
      }
    }
  });
});
