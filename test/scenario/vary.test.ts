/**
 * Tests that an EtcdStudy accepts the `vary` syntax of a Study and the failure kinds of a Scenario, as well
 * as its own older spellings.
 */
import { describe, expect, it } from "vitest";
import { runEtcdVariant } from "../../src/etcd/standalone/run.ts";
import { formatProblem, Problems } from "../../src/kube/read/problems.ts";
import { loadEtcdStudy } from "../../src/scenario/etcd-study/etcd-study.ts";
import { parseStudy } from "../../src/scenario/study.ts";
import { type ExpectedProblem, expectProblems } from "./problems.ts";
import { memory } from "./support.ts";

const ETCD = `apiVersion: seatrial.dev/v1alpha1
kind: EtcdStudy
metadata: { name: small }
spec:
  horizon: 20s
  network: { centres: [a, b], betweenCentres: { oneWay: 5ms } }
  members: { a: 1, b: 1 }
  costs: { fsync: 2ms }
  clients: [{ name: writer, centre: a, pause: 200ms }]
`;

const load = (more: string) => loadEtcdStudy("etcd.yaml", memory({ "etcd.yaml": `${ETCD}${more}` }));

function studyOf(more: string) {
  const { study, problems } = load(more);
  expect(problems.list().map(formatProblem)).toEqual([]);
  if (study === undefined) throw new Error("the study compiles");
  return study;
}

describe("vary in an EtcdStudy", () => {
  const EVENTS = "  events: [{ name: lost, kind: power, scope: { centre: a }, at: 12s }]\n";

  it("compiles to the same study as the sweep of version 0.1", () => {
    const vary = `  vary:
    spec.etcd.preVote: [true, false]
    where: { path: "spec.events[lost].scope.centre", values: [a, b] }
    size: { two: {}, three: { spec.members.a: 2 } }`;
    const sweep = `  sweep:
    - { path: etcd.preVote, values: [true, false] }
    - { name: where, path: "events[0].scope.centre", values: [a, b] }
    - { name: size, variants: [{ name: two }, { name: three, set: { members.a: 2 } }] }`;
    const study = studyOf(EVENTS + vary);
    expect(study).toEqual(studyOf(EVENTS + sweep));
    expect(study.cells.at(-1)?.name).toBe("preVote=false, where=b, three");
  });

  it("can change one axis at a time", () => {
    const vary = "  design: oneAtATime\n  vary: { spec.etcd.preVote: [true, false], spec.members.a: [1, 2] }";
    expect(studyOf(vary).cells.map(({ labels }) => labels.join())).toEqual(["true,1", "false,1", "true,2"]);
  });

  it.each<[string, ExpectedProblem]>([
    ["vary: { etcd.preVote: [true] }", { suggestion: "spec.etcd.preVote" }],
    ["vary: { spec.etcd.preVot: [true] }", { suggestion: "spec.etcd.preVote" }],
    [
      "vary: { spec.etcd.preVote: [true, maybe] }",
      { path: 'spec.vary["spec.etcd.preVote"][1]', value: "maybe" },
    ],
    ["vary: { spec.seed: [a, b] }", { path: 'spec.vary["spec.seed"]' }],
    ["vary: { metric: { one: {} } }", { path: "spec.vary.metric" }],
    ["vary: { size: {} }", { path: "spec.vary.size" }],
    ["vary: {}\n  sweep: []", { path: "spec.sweep" }],
    ["objectives: [{ metric: writeOutag, atMost: 1s }]", { suggestion: "writeOutage" }],
  ])("rejects %s", (field, expected) => {
    expectProblems(load(`  ${field}`).problems, [expected]);
  });
});

describe("the failure kinds of a Scenario in an EtcdStudy", () => {
  const withEvent = (event: string) => studyOf(`  events: [{ ${event}, at: 12s, for: 3s }]`);

  it.each([
    ["kind: crash, scope: { leader: true }", "kind: kill, scope: { leader: true }"],
    ["kind: power, scope: { centre: a }", "kind: powerOff, scope: { centre: a }"],
    [
      "kind: slow, scope: { between: [a, b] }, loss: 5%",
      "kind: degrade, scope: { between: [a, b] }, loss: 5%",
    ],
    ["kind: slow, scope: { centre: a }, fsync: 20ms", "kind: slowDisk, scope: { centre: a }, fsync: 20ms"],
    ["kind: slow, scope: { centre: a }, latency: 10", "kind: slowDisk, scope: { centre: a }, fsync: 20ms"],
  ])("compiles %s like the spelling of version 0.1", (documented, released) => {
    expect(withEvent(documented)).toEqual(withEvent(released));
  });

  it("multiplies the delay of a link by latency", () => {
    const digestOf = (field: string): string =>
      runEtcdVariant(withEvent(`kind: slow, scope: { between: [a, b] }, ${field}`), 0, 0).digest;
    expect(digestOf("latency: 10")).toBe(digestOf("oneWay: 50ms"));
    expect(digestOf("latency: 10")).not.toBe(digestOf("latency: 1"));
  });

  it("rejects latency together with an absolute duration", () => {
    const event = "  events: [{ kind: slow, scope: { centre: a }, latency: 2, fsync: 1s, at: 12s }]";
    expectProblems(load(event).problems, [{ mentions: ["latency", "fsync"] }]);
  });
});

describe("a Study whose base is an EtcdStudy", () => {
  it("says what to write instead", () => {
    const study = `apiVersion: seatrial.dev/v1alpha1
kind: Study
metadata: { name: timers }
spec: { base: etcd.yaml, vary: { spec.etcd.preVote: [true, false] }, primary: { metric: elections } }`;
    const problems = new Problems();
    parseStudy("study.yaml", memory({ "study.yaml": study, "etcd.yaml": ETCD }), problems);
    expectProblems(problems, [{ path: "spec.base", mentions: ["EtcdStudy", "seatrial etcd etcd.yaml"] }]);
  });
});
