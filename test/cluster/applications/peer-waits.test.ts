/** Tests the rule `quorum` on members that keep running. Their readiness probes fail after 3 periods of 10s. */
import { expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import { PeerWaits } from "../../../src/cluster/applications/peer-waits.ts";
import type { PodRecord } from "../../../src/cluster/store/records.ts";
import { partly, podRecord, seconds } from "../../hand-made.ts";
import { threeMembers } from "./hand-made-members.ts";

function probedMembers() {
  const store = threeMembers({ votersOf: () => partly({ quorum: 2 }) });
  const { members } = store;
  const containers = [{ readinessProbe: { periodSeconds: 10, failureThreshold: 3 } }];
  for (const member of members.all) {
    member.pod = podRecord(member.node, { template: { spec: { containers } } });
    member.ranIn = member.pod;
  }
  const timersUs: number[] = [];
  const unready = new Set<PodRecord>();
  const sim = { now: 0, kinds: {}, after: () => {}, schedule: (atUs: number) => void timersUs.push(atUs) };
  const waits = PeerWaits.of(
    partly({ sim }),
    partly({
      addProber: () => {},
      onServing: () => {},
      isProbed: () => true,
      setReadiness: (pod, isReady) => void (isReady ? unready.delete(pod) : unready.add(pod)),
    }),
    partly({ onPathsChanged: () => {} }),
    partly({ all: [{ model: { readiness: "quorum" }, members }], onServing: () => {} }),
  );
  /** Probes the members at this second, and returns the pods that are then not Ready. */
  const unreadyAt = (second: number): PodRecord[] => {
    sim.now = seconds(second);
    present(waits, "the application has a readiness rule").handlers["peer-wait"]();
    return [...unready];
  };
  return { ...store, timersUs, unreadyAt };
}

it("a member is not Ready from 30s after it has lost the quorum until it has one again", () => {
  const { a, cutOff, timersUs, unreadyAt } = probedMembers();
  cutOff.add(a);
  expect(unreadyAt(100)).toEqual([]);
  expect(unreadyAt(129)).toEqual([]);
  expect(timersUs).toEqual([seconds(130)]);
  expect(unreadyAt(130)).toEqual([a.pod]);
  cutOff.clear();
  expect(unreadyAt(140)).toEqual([]);
});

it("a member stays Ready if the quorum returns before its probe fails", () => {
  const { a, cutOff, unreadyAt } = probedMembers();
  cutOff.add(a);
  unreadyAt(100);
  cutOff.clear();
  expect(unreadyAt(130)).toEqual([]);
});
