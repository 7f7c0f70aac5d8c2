/** The changes that the page makes in one of several clusters. */
import { describe, expect, it } from "vitest";
import { stringify } from "yaml";
import { changeableOf } from "../../../src/app/web/changeable.ts";
import {
  changedFolder,
  changedScenario,
  type ScenarioChange,
} from "../../../src/app/web/changed-scenario.ts";
import { formatAddress, HOME, parseAddress } from "../../../src/app/web/page/address.ts";
import { present } from "../../../src/base/assert.ts";
import { NO_FILES, withTexts } from "../../../src/kube/read/texts.ts";
import { parseScenario } from "../../../src/scenario/scenario.ts";
import { MAIN, STANDBY, twoClusters, WEB } from "../../cluster/cluster-set/support.ts";
import { compiledOf } from "../../cluster/scenarios.ts";

const CHANGES: readonly ScenarioChange[] = [
  { kind: "scale", workload: "Deployment", name: "default/web", replicas: 3, atSeconds: 100, cluster: "dr" },
  { kind: "timer", timer: "nodeMonitorGracePeriod", seconds: 20, atSeconds: null, cluster: "dr" },
  {
    kind: "timer",
    timer: "defaultUnreachableTolerationSeconds",
    seconds: 30,
    atSeconds: null,
    cluster: "dr",
  },
  { kind: "timer", timer: "nodeMonitorGracePeriod", seconds: 60, atSeconds: 110, cluster: "dr" },
  { kind: "policy", policy: "BestFit", atSeconds: 120, cluster: "dr" },
  { kind: "nodes", like: "far-app-0", count: 2, atSeconds: 130, cluster: "dr" },
  {
    kind: "fail",
    failure: "crash",
    scope: "containersOf",
    target: [WEB],
    atSeconds: 90,
    forSeconds: 60,
    skipsLaterFailures: false,
    cluster: "dr",
  },
];

describe("changes in one of several clusters", () => {
  const original = stringify(twoClusters({ clusters: [MAIN, { ...STANDBY, replicas: 1 }] }));

  it("have the same effect on a scenario that inherits its clusters and failures", () => {
    const base = twoClusters({
      clusters: [MAIN, STANDBY],
      failures: ["60s", "200s"].map((at) => ({ kind: "power", scope: { node: "far-app-0" }, at })),
    });
    const files = [
      { path: "base.yaml", text: stringify(base) },
      { path: "other.yaml", text: stringify({ ...base, spec: { extends: "base.yaml" } }) },
    ];
    const changes: ScenarioChange[] = [
      ...CHANGES.map((one) => (one.kind === "fail" ? { ...one, skipsLaterFailures: true } : one)),
      { kind: "restore", target: "", entry: 1, field: "for", forSeconds: 7, atSeconds: 97 },
    ];
    const [flat, extending] = files.map(({ path }) => {
      const changed = changedFolder({ id: "", path, files }, changes);
      return parseScenario(path, withTexts(NO_FILES, "", changed.files)).scenario?.scenario;
    });
    expect(flat?.spec.failures).toMatchObject([{ at: "60s" }, { at: "90s", for: "7s" }]);
    expect(extending).toEqual(flat);
  });

  it("leave the other cluster as it was", () => {
    const text = CHANGES.reduce((before, change) => changedScenario(before, change), original);
    const { model } = compiledOf(text);
    const { scenario } = parseScenario("scenario.yaml", { readFile: () => text, list: () => undefined });
    const { clusters } = changeableOf(present(scenario, "the file is valid"), model);
    expect(clusters.map(({ timerSeconds }) => Object.values(timerSeconds))).toEqual([
      [50, 300],
      [20, 30],
    ]);
    expect(clusters.map(({ workloads }) => workloads[0]?.replicas)).toEqual([4, 1]);
    expect(clusters.map(({ templateNodes }) => templateNodes)).toEqual([
      ["a-app-0", "b-app-0"],
      ["far-app-0"],
    ]);
    expect(
      model.clusters?.map((one) => [one.model.rollouts.length, one.model.topology.nodes.length]),
    ).toEqual([
      [0, 4],
      [1, 5],
    ]);
    expect(model.actors.flatMap(({ steps }) => steps.map(({ cluster }) => cluster))).toEqual([1, 1]);
    expect(model.failures[0]?.targets).toMatchObject([{ cluster: 1 }]);
  });

  it("keep their cluster in the address", () => {
    expect(parseAddress(formatAddress({ ...HOME, changes: CHANGES })).address.changes).toEqual(CHANGES);
  });

  it("are rejected if the scenario has no such cluster", () => {
    const change = { kind: "policy", policy: "BestFit", atSeconds: 1, cluster: "old" } as const;
    expect(() => changedScenario(original, change)).toThrow(
      'expected a cluster of spec.clusters to change, got "old"',
    );
  });
});
