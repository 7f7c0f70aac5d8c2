/** Finds incidents in hand-made events. Times are seconds from the beginning. */
import { describe, expect, it } from "vitest";
import { SECOND } from "../../src/base/units/time.ts";
import { firstSignUs, incidentIn } from "../../src/drill/evidence/incident.ts";
import { checkSameCluster, type KnownCluster } from "../../src/drill/evidence/known-cluster.ts";
import { instantText, readEvents } from "../../src/drill/evidence/read.ts";
import { formatProblem, Problems } from "../../src/kube/read/problems.ts";
import { NO_FILES, withTexts } from "../../src/kube/read/texts.ts";

const BEGAN_US = 1_800_000_000 * SECOND;
const KNOWN: KnownCluster = {
  gaps: { notReadyUs: 25 * SECOND, cordonUs: 20 * SECOND },
  nodes: new Set(["n1", "n2"]),
  pods: Object.entries({ "web-a": "n1", "db-0": "n1", "api-a": "n2" }).map(([name, node]) => ({
    pod: `shop/${name}`,
    node,
    change: "listedBefore",
    atUs: 0,
    source: "",
  })),
  workloads: new Set(["web", "db", "api"]),
  withClaims: new Set(),
  ownersOf: (pod) => ({ workload: pod.slice("shop/".length, -2), owner: pod.slice(0, -2) }),
};

/** Several times make a merged event. */
type Row = readonly [times: number | readonly number[], name: string, reason: string, message?: string];

function evidenceOf(rows: readonly Row[], api = "v1") {
  const items = rows.map(([seconds, name, reason, message]) => {
    const times = [seconds].flat().map((one) => instantText(BEGAN_US + one * SECOND));
    const [first, last, count] = [times[0], times.at(-1), times.length];
    const object = name.includes("-") ? { kind: "Pod", name, namespace: "shop" } : { kind: "Node", name };
    if (api === "v1")
      return { involvedObject: object, reason, message, firstTimestamp: first, lastTimestamp: last, count };
    const event = { regarding: object, reason, note: message };
    return api === "series"
      ? { ...event, eventTime: first, series: { count, lastObservedTime: last } }
      : {
          ...event,
          eventTime: null,
          deprecatedFirstTimestamp: first,
          deprecatedLastTimestamp: last,
          deprecatedCount: count,
        };
  });
  const files = withTexts(NO_FILES, "", [{ path: "events.json", text: JSON.stringify({ items }) }]);
  return readEvents("events.json", files, new Problems());
}

function observed(rows: readonly Row[], api?: string) {
  const incident = incidentIn([evidenceOf(rows, api)], KNOWN, BEGAN_US);
  const times = incident.stages.flatMap(({ id, atUs }) => (atUs === undefined ? [] : [[id, atUs / SECOND]]));
  return { ...incident, times: Object.fromEntries(times) };
}

const LOSS: Row[] = [
  [45, "n1", "NodeNotReady"],
  [345, "web-a", "TaintManagerEviction", "Marking for deletion Pod shop/web-a"],
  [346, "web-b", "Scheduled", "Successfully assigned shop/web-b to n2"],
  [350, "web-b", "Started", "Started container proxy"],
  [[352, 500], "web-b", "Started", "Started container web"],
];
const TIMES = { detection: 45, "eviction/web": 345, "scheduling/web": 346, "start/web": 352 };

describe.each(["v1", "series", "deprecated fields"])("events with %s", (api) => {
  it("show a pod as started with the first start of its last container", () => {
    expect(observed(LOSS, api).times).toEqual(TIMES);
  });

  it.each([
    [[-900, 45], 45],
    [[45, 800, 900], 45],
    [[-900, 45, 200], undefined],
  ])("that merge %j show the detection at %s", (times, detection) => {
    expect(observed(LOSS.with(0, [times, "n1", "NodeNotReady"]), api).times).toEqual({ ...TIMES, detection });
  });
});

describe("an incident", () => {
  it("has no time for a stage whose event has expired", () => {
    expect(observed(LOSS.slice(1)).times).toEqual({ ...TIMES, detection: undefined });
  });

  it("excludes earlier and later failures, rollouts and old troubles", () => {
    const rows: Row[] = [
      ...LOSS,
      [[-700, 2000], "n2", "NodeNotReady"],
      [-600, "n2", "NodeReady"],
      [[-50, 100], "api-a", "Unhealthy"],
      [90, "api-b", "Killing"],
      [90, "api-set", "SuccessfulDelete", "Deleted pod: api-b"],
      [100, "web-c", "Scheduled"],
    ];
    expect(observed(rows)).toMatchObject({
      times: TIMES,
      affected: ["web", "db"],
      otherNodes: [{ name: "n2" }],
    });
    expect(() => firstSignUs([evidenceOf(rows)], KNOWN)).toThrow(/several incidents/);
    expect(firstSignUs([evidenceOf(LOSS)], KNOWN)).toBe(BEGAN_US + 45 * SECOND);
  });

  it("has the nodes that were marked in one sweep, however long it took", () => {
    const { nodes, otherNodes } = observed(
      [45, 70, 95, 121].map((at, nth) => [at, `n${nth}`, "NodeNotReady"]),
    );
    expect([nodes.length, otherNodes.length]).toEqual([3, 1]);
  });

  it("has a pod without a known node only if it was marked with one of its nodes", () => {
    const { losses } = observed([
      ...LOSS,
      [46, "api-x", "NodeNotReady"],
      [80, "n2", "NodeNotReady"],
      [81, "api-y", "NodeNotReady"],
    ]);
    expect(losses.map(({ lost }) => lost.pod).filter((pod) => pod.includes("api"))).toEqual(["shop/api-x"]);
  });

  it("includes a workload that began to fail on another node", () => {
    expect(observed([...LOSS, [60, "api-a", "BackOff"]]).affected).toContain("api");
  });

  it("has no eviction for a pod whose deletion was cancelled", () => {
    const { times } = observed([
      [45, "n1", "NodeNotReady"],
      [100, "db-0", "TaintManagerEviction", "Cancelling deletion of Pod shop/db-0"],
      [101, "n1", "NodeReady"],
      [104, "db-0", "Started"],
    ]);
    expect(times).toEqual({ detection: 45, nodesBack: 101, "start/db": 104 });
  });

  it("is a drain if a node stopped several workloads, and a StatefulSet's pod keeps its name", () => {
    const { times, nodes } = observed([
      [1, "web-a", "Killing"],
      [2, "db-0", "Killing"],
      [9, "db-0", "Scheduled", "Successfully assigned shop/db-0 to n2"],
    ]);
    expect(nodes).toMatchObject([{ name: "n1", isDrained: true }]);
    expect(times).toEqual({ "eviction/web": 1, "eviction/db": 2, "scheduling/db": 9 });
  });

  it.each([
    ["n9", "NodeNotReady", /another cluster.*nodes \(n9\)/],
    ["mail-a", "Started", /another cluster.*workloads \(shop\/mail-a\)/],
  ])("of %s is refused", (name, reason, error) => {
    const problems = new Problems();
    checkSameCluster(evidenceOf([[1, name, reason]]), KNOWN, problems);
    expect(problems.list().map(formatProblem).join()).toMatch(error);
  });
});
