/** Screens hand-made placements. A node is named by the letter of its centre, and centre c never fails. */
import { describe, expect, it } from "vitest";
import { isEvenShare, type PlaceExposure, WEIGHTS } from "../../../src/assessment/challenge/exposures.ts";
import type { Division } from "../../../src/assessment/challenge/places.ts";
import { Screening } from "../../../src/assessment/challenge/screening.ts";
import type { Model } from "../../../src/cluster/model/model.ts";
import type { ClusterPlacement } from "../../../src/placement/sampling/samples.ts";
import { modelWith, type Partly, partly } from "../../hand-made.ts";

const { fatal, role, partial } = WEIGHTS;

interface Setting extends Partly<ClusterPlacement> {
  readonly model?: Partly<Model>;
  readonly metric?: string;
  readonly cutOff?: string[];
  /** The only node that fails. */
  readonly only?: string;
}

/** `pods` has a letter for each pod of a workload, or `-` if it is Pending. Only `batch` has no Service. */
function exposuresOf(
  pods: Record<string, string>,
  { model, metric = "rto", cutOff = [], only, ...placement }: Setting = {},
) {
  const workloads = Object.entries(pods).map(([name, nodes]) => ({
    name,
    replicas: [...nodes].map(() => ({ node: "c" })),
    services: name === "batch" ? [] : [`shop/${name}`],
  }));
  const layout = Object.entries(pods).flatMap(([workload, nodes]) =>
    [...nodes].flatMap((node, index) =>
      node === "-" ? [] : { workload, node, pod: `${workload}-${index}` },
    ),
  );
  const division: Division = {
    placeOf: ([centre]) => (centre === "c" ? undefined : centre),
    isInterchangeable: false,
    cutOff,
    topologyKey: "zone",
    ...(only !== undefined && { nodeIn: () => only }),
  };
  const screening = new Screening(modelWith(model), [partly({ metric, of: "web" })], [partly({ workloads })]);
  const byPlace = screening.exposuresOf(
    partly({ clusters: [{ layout, roles: [], ...placement }] }),
    division,
  );
  return [...byPlace].flatMap(([place, exposures]) =>
    exposures.map(
      ({ of, kind, count, size, amount, weight }) =>
        [`${place}: ${of} ${kind} ${count}/${size}`, amount, weight] as const,
    ),
  );
}

describe("the exposure of a workload", () => {
  it.each([
    ["aa", "rto", [["a: web pods 2/2", 1, fatal]]],
    ["cc", "rto", []],
    ["aaac", "rto", [["a: web pods 3/4", Number.EPSILON, partial]]],
    ["aaac", "availability", [["a: web pods 3/4", 0.75, partial]]],
    ["b-", "rto", [["b: web running 1/1", 1, fatal]]],
    ["c--", "availability", [["a: web pending 2/3", 2, partial]]],
    ["--", "rto", [["a: web pending 2/2", 2, fatal]]],
  ])("with pods in %s and an objective on %s", (web, metric, expected) => {
    expect(exposuresOf({ web }, { metric })).toEqual(expected);
  });

  it.each([
    ["ab", []],
    ["aa", [["a: batch pods 2/2", 1, partial]]],
    ["-", [["a: batch pending 1/1", 1, partial]]],
  ])("that nothing uses is never fatal (%s)", (batch, expected) => {
    expect(exposuresOf({ batch })).toEqual(expected);
  });

  it("counts only the pods of one node, if the failure takes no other", () => {
    expect(exposuresOf({ web: "abbc" }, { metric: "availability", only: "a" })).toEqual([
      ["a: web pods 1/4", 0.25, partial],
    ]);
  });

  it("includes a cut-off centre without its pods, if requests stay in their centre", () => {
    const [pods, cutOff] = [{ web: "aa", batch: "c" }, ["a", "b"]];
    expect(exposuresOf(pods, { cutOff })).toHaveLength(1);
    expect(exposuresOf(pods, { cutOff, model: { mesh: {} } }).slice(1)).toEqual([
      ["b: web absent 0/2", 1, role],
    ]);
  });

  it.each([
    ["a", [["a: auth dependency 1/1", 1, fatal]]],
    ["b", []],
    ["ac", []],
  ])("includes a callee only if both stop together (%s)", (auth, expected) => {
    const model = { discovery: { calls: [{ from: "web", namespace: "shop", service: "auth" }] } };
    expect(exposuresOf({ web: "aa", auth }, { model }).slice(2)).toEqual(expected);
  });

  it("includes the replacements that would find no node", () => {
    const shortage = {
      topologyKey: "zone",
      node: "a",
      pendingPods: 3,
      stopped: [{ workload: "web", isRace: false }],
    };
    const shortages = [shortage, { ...shortage, topologyKey: "rack", node: "b" }, { ...shortage, node: "c" }];
    const under = (setting: Setting) => exposuresOf({ web: "cccc" }, { shortages, ...setting });
    const stopped = ["a: web unplaced 4/4", 2, fatal];
    expect(under({ cutOff: ["a"] })).toEqual([stopped]);
    expect(under({ metric: "availability" })).toEqual([stopped, ["a: cluster unplaced 3/4", 3, role]]);
    expect(under({ cutOff: ["a", "b"] })).toEqual([]);
  });

  it("includes a race for some of the replacements", () => {
    const race = { losers: ["web"], pendingPods: 2 };
    const shortages = [{ topologyKey: "zone", node: "a", pendingPods: 0, stopped: [], race }];
    expect(exposuresOf({ web: "cccc" }, { shortages })).toEqual([["a: cluster unplaced 2/4", 2, role]]);
  });
});

describe("the exposure of a store whose writes need two of three members", () => {
  const model: Partly<Model> = {
    applications: [
      {
        name: "db",
        election: "operator",
        operators: ["operator"],
        members: [{ workload: "db", role: "member", replicas: 3 }],
        replication: { confirmations: 1, timeoutUs: Infinity },
      },
    ],
  };

  it.each([
    ["aac", ["a: db members 2/3", 2 / 3, fatal]],
    ["acc", ["a: db members 1/3", 1 / 3, partial]],
  ])("with members in %s", (db, expected) => {
    expect(exposuresOf({ db }, { model })[0]).toEqual(expected);
  });

  it.each([
    ["", "", []],
    ["ab", "ac", [["b: db standby 0/1", 1, role]]],
    ["a", "c", [["a: db syncCopies 1/1", 1, fatal]]],
    ["", "aa", [["a: db operator 1/1", 1, fatal]]],
  ])(
    "with its primary in a, synchronous replicas in %j and its operator in %j",
    (standbys, operator, expected) => {
      const roles = [{ of: "db", primary: "a", synchronous: [...standbys] }];
      const ofRoles = exposuresOf({ db: "aab", operator }, { model, roles }).filter(
        ([text]) => !/pods|members/.test(text),
      );
      expect(ofRoles).toEqual([["a: db primary 1/1", 2, role], ...expected]);
    },
  );
});

it.each<[Partly<PlaceExposure>, number, boolean]>([
  [{ count: 1, size: 2 }, 3, true],
  [{ count: 2, size: 4 }, 3, true],
  [{ count: 2, size: 3 }, 2, true],
  [{ count: 2, size: 3 }, 3, false],
  [{ count: 2, size: 2 }, 1, false],
  [{ count: 1, size: 2, kind: "running" }, 3, false],
  [{ count: 2, size: 3, kind: "members", weight: WEIGHTS.fatal }, 2, false],
])("takes %j in one of %d domains for an even share: %s", (fields, domainCount, expected) => {
  const exposure = partly<PlaceExposure>({ kind: "pods", weight: WEIGHTS.partial, ...fields });
  expect(isEvenShare(exposure, domainCount)).toBe(expected);
});
