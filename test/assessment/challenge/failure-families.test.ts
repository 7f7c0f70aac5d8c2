import { describe, expect, it } from "vitest";
import { failureFamilies } from "../../../src/assessment/challenge/failure-families.ts";
import { overlapping, turnsOf } from "../../../src/cluster/horizon/failure-turns.ts";
import type { FailureModel } from "../../../src/cluster/model/failures.ts";
import { constant, failureModel, modelWith, seconds, TOPOLOGY } from "../../hand-made.ts";

const CENTRE_B = [{ kind: "centre", centre: 1 }] as const;
const LINK = [
  { kind: "link", from: 0, to: 2 },
  { kind: "link", from: 2, to: 0 },
] as const;

const at = (...times: number[]) => ({ occurrence: { kind: "at", timesUs: times.map(seconds) } }) as const;

function familiesOf(failures: FailureModel[], areStandard = false) {
  const model = modelWith({ failures });
  return failureFamilies(turnsOf(model), model, areStandard).map((family) => ({
    ...family,
    nodes: TOPOLOGY.nodes.flatMap(({ id, name }) => (family.placeOf(name) ? id : [])),
  }));
}

describe("the family of one failure", () => {
  it.each([
    [{ centre: "b" }, failureModel("power", CENTRE_B), [2, 3], []],
    [{ site: "far" }, failureModel("isolate", [{ kind: "site", site: 1 }]), [4], ["site far"]],
    [{ between: ["a", "c"] }, failureModel("linkDown", LINK), [0, 1, 4], ["centre a", "centre c"]],
  ])("with the scope %j", (scope, failure, nodes, cutOff) => {
    const families = familiesOf([failure]);
    expect(families).toMatchObject([{ nodes, cutOff, isInterchangeable: false }]);
    expect(families[0]?.aimedAt("").scope).toEqual(scope);
  });

  it.each([
    ["deployment/shop/web", "n2"],
    ["pod/shop/web-b", "n3"],
    ["deployment/shop/api", undefined],
  ])("with nodeOf %s takes only the node of that pod", (workload, node) => {
    const layout = [
      { pod: "web-b", workload: "deployment/other/web", node: "n1" },
      { pod: "web-a", workload: "deployment/shop/web", node: "n2" },
      { pod: "web-b", workload: "deployment/shop/web", node: "n3" },
    ];
    const [family] = familiesOf([failureModel("power", [{ kind: "nodeOf", workload }])]);
    expect([family?.isInterchangeable, family?.nodeIn?.(layout)]).toEqual([true, node]);
  });

  it.each([
    ["occurs twice", failureModel("power", CENTRE_B, at(100, 200))],
    ["has one direction", failureModel("linkDown", LINK.slice(1))],
    [
      "loses the carrier",
      failureModel(
        "linkDown",
        LINK.map((link) => ({ ...link, losesCarrier: true })),
      ),
    ],
  ])("has no scope for a witness if it %s", (_, failure) => {
    expect(familiesOf([failure])[0]?.aimedAt("")).toHaveProperty("scope", undefined);
  });
});

describe("the losses of single machines", () => {
  const losses = [0, 1, 2].map((node) =>
    failureModel("power", [{ kind: "node", node }], { name: `loss ${node}`, separateRuns: true }),
  );

  it.each([
    [false, [0, 1, 2]],
    [true, [0, 1, 2, 3, 4]],
  ])("stand for all nodes only if they are standard (%s)", (areStandard, nodes) => {
    expect(familiesOf(losses, areStandard)).toMatchObject([
      { nodes, isInterchangeable: true, topologyKey: "kubernetes.io/hostname" },
    ]);
  });

  it.each([
    ["a-web-1", 1, "loss 1"],
    ["b-web-1", 3, "loss 2"],
    ["c-web-0", 4, "loss 0"],
  ])("count the loss of %s under the most similar one", (node, id, name) => {
    expect(familiesOf(losses, true)[0]?.aimedAt(`node ${node}`)).toMatchObject({
      turn: { name },
      targets: [{ node: id }],
      scope: { node },
    });
  });

  it("take all nodes of a rack", () => {
    const [family] = familiesOf([failureModel("power", [{ kind: "rack", rack: 2 }])]);
    expect(family?.nodes).toEqual([2, 3]);
    expect(family?.aimedAt(family.placeOf("b-web-0") ?? "").targets).toEqual([{ kind: "rack", rack: 2 }]);
  });
});

it.each([
  [159, [2, 2]],
  [160, [1, 2]],
  [459, [1, 2]],
  [460, [1, 1]],
])("a failure at %ds overlaps one until its repair at 160s, or five minutes longer", (second, sizes) => {
  const first = failureModel("power", CENTRE_B, { repairUs: constant(seconds(60)) });
  expect(
    overlapping([first, failureModel("linkDown", LINK, at(second))]).map(({ length }) => length),
  ).toEqual([1, 1, ...sizes]);
});
