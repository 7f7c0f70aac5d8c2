import { describe, expect, it } from "vitest";
import { formatProblem } from "../../../src/kube/read/problems.ts";
import { loadEtcdStudy } from "../../../src/scenario/etcd-study/etcd-study.ts";
import { memory } from "../../scenario/support.ts";
import { runStudy } from "./support.ts";

const study = (etcd: string) => `apiVersion: seatrial.dev/v1alpha1
kind: EtcdStudy
metadata: { name: versions }
spec:
  horizon: 50s
  network: { centres: [a] }
  members: { a: 6 }
  etcd: { ${etcd} }
  events:
  - { kind: removeMember, scope: { member: a-5 }, at: 15s }
  - { kind: crash, scope: { member: a-4 }, at: 20s }
  - { kind: addMember, scope: { member: a-5 }, at: 30s }`;
const load = (etcd: string) => loadEtcdStudy("study.yaml", memory({ "study.yaml": study(etcd) }));

describe("etcd's version", () => {
  it.each([
    ["3.5", true],
    ["3.5.29", false],
    ["3.6", false],
    ["v3.6.10-0", false],
    ["3.6.11", true],
  ])("%s adds a member while one of five is down: %s", (version, isAdded) => {
    const added = runStudy(study(`version: ${version}`)).occurrences.at(-1);
    expect(added?.refusal).toMatch(isAdded ? /^$/ : /unhealthy/);
  });

  it.each([
    ["", 100_000],
    ['version: "3.6"', 10_000],
    ["version: 3.6, snapshotCount: 7", 7],
  ])("with { %s } has a snapshot count of %i", (etcd, count) => {
    expect(load(etcd).study?.cells[0]?.etcd.snapshotCount).toBe(count);
  });

  it.each(["3.4", "3.7.0", "3.6.x", "true"])("must not be %s", (version) => {
    expect(load(`version: ${version}`).problems.list().map(formatProblem).join()).toContain(
      "expected 3.5, 3.6",
    );
  });
});
