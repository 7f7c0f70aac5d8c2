/** What the map and the inspector say in situations whose right description is known. */
import { describe, expect, it } from "vitest";
import { inspect } from "../../../src/report/playback/inspection.ts";
import { lanesOf } from "../../../src/report/playback/lanes.ts";
import {
  mapCentres,
  mapControlPlane,
  mapLinks,
  missingLeaders,
  quorumAlarm,
} from "../../../src/report/playback/map-data.ts";
import { openingSeconds, playbackEvents } from "../../../src/report/playback/moments.ts";
import { cellAt, cellOrigin, gridLayout } from "../../../src/report/playback/node-layout.ts";
import type { Playback } from "../../../src/report/playback/playback.ts";
import { activeFailures, type Selection } from "../../../src/report/playback/selection.ts";
import { stateAt, TableState } from "../../../src/report/playback/state.ts";
import { recorded, workload } from "./runs.ts";

const ETCD: Selection = { kind: "etcd", name: "" };
const texts = (items: readonly { readonly text: string }[] = []): string[] => items.map(({ text }) => text);
const centresAt = (playback: Playback, seconds: number) => mapCentres(stateAt(playback, seconds));
const membersAt = (playback: Playback, seconds: number): string[] =>
  centresAt(playback, seconds).flatMap(({ processes }) =>
    processes.flatMap(({ kind, state }) => (kind === "etcdMember" ? [state] : [])),
  );

describe("a zone without power", () => {
  const { playback } = recorded({
    failures: `{ name: outage, kind: power, scope: { zone: a }, at: 1m, for: 2m },
      { name: work, kind: drain, scope: { node: c-w-0 }, at: 4m }`,
  });
  const node: Selection = { kind: "node", name: "a-w-0" };

  it("has nodes that are down before Kubernetes marks them NotReady", () => {
    expect(texts(centresAt(playback, 70)[0]?.problems)).toEqual(["2 down, still marked Ready"]);
    expect(texts(centresAt(playback, 170)[0]?.problems)).toEqual(["2 down, NotReady"]);
    expect(texts(centresAt(playback, 250)[2]?.problems)).toEqual(["1 cordoned"]);
    expect(centresAt(playback, 70)[0]?.failure?.text).toBe("no power");
    expect(texts(lanesOf(playback, node)[0]?.segments).slice(0, 3)).toEqual([
      "Ready",
      "down, still marked Ready",
      "down, NotReady",
    ]);
  });

  it("fails all requests that enter there, and elsewhere those that go to its pods", () => {
    expect(centresAt(playback, 61).map(({ traffic }) => traffic?.text)).toEqual([
      "33 % enter, all fail",
      "33 % enter, 33 % fail",
      "33 % enter, 33 % fail",
    ]);
    expect(centresAt(playback, 170)[0]?.traffic?.text).toBe("no traffic");
  });

  it("is named as the cause, in the scenario's own terms", () => {
    const state = stateAt(playback, 61);
    expect(inspect(state, undefined).title).toBe("56 % of requests to web fail");
    expect(inspect(state, node).explanation?.[0]).toBe("Zone a lost its power at 1m.");
    expect(inspect(state, { kind: "workload", name: "deployment/default/web" }).status?.text).toBe(
      "4 of 6 Ready and responding",
    );
    expect(activeFailures(playback, 61, node).map(({ name }) => name)).toEqual(["outage"]);
    expect(activeFailures(playback, 181, node)).toEqual([]);
  });

  it("opens during the outage, and has one event for both nodes", () => {
    expect(stateAt(playback, openingSeconds(playback)).traffic.of(0).failed).toBeCloseTo(5 / 9, 2);
    expect(texts(playbackEvents(playback))).toContain("2 nodes marked NotReady");
  });

  it("can be inspected by following every link, before, during and after it", () => {
    for (const seconds of [30, 65, 170, 299]) {
      const queue: (Selection | undefined)[] = [undefined, ETCD, { kind: "users", name: "" }];
      const seen = new Set<string>();
      for (const selection of queue) {
        const { title, status, places, lists = [], ...rest } = inspect(stateAt(playback, seconds), selection);
        const items = lists.flatMap((list) => list.items(list.count));
        expect(JSON.stringify([title, status, items, rest])).not.toMatch(/undefined|NaN|not in this run/);
        for (const next of [...places, ...items.map((item) => item.selection)])
          if (seen.size < seen.add(`${next.kind} ${next.name}`).size) queue.push(next);
      }
      expect(new Set(queue.map((one) => one?.kind)).size).toBe(14);
    }
  });
});

describe("the control plane", () => {
  it("shows a lost quorum, and that the other components lose their leaders with it", () => {
    const { playback } = recorded({
      failures: `{ name: one, kind: crash, scope: { etcdMember: etcd-a-0 }, at: 1m, for: 3m },
        { name: two, kind: pause, scope: { etcdMember: etcd-b-0 }, at: 2m, for: 1m }`,
    });
    const at = (seconds: number) => stateAt(playback, seconds);
    expect([50, 100, 170, 290].map((seconds) => mapControlPlane(at(seconds), 0).text)).toEqual([
      "etcd quorum held · 3 of 3",
      "etcd quorum held · 2 of 3",
      "etcd quorum lost · 1 of 3",
      "etcd quorum regained · 3 of 3",
    ]);
    expect([119.999, 120, 180].map((seconds) => quorumAlarm(at(seconds), 0) !== undefined)).toEqual([
      false,
      true,
      false,
    ]);
    expect(membersAt(playback, 170)).toEqual(["down", "paused", "running"]);
    expect(missingLeaders(at(170))).toHaveLength(2);
    expect(missingLeaders(at(290))).toEqual([]);
  });

  it("says that etcd was restored if it has fewer members than when it lost its quorum", () => {
    const { playback } = recorded({
      failures: "{ name: cut, kind: linkDown, scope: { between: [a, b] }, at: 1m }",
    });
    const states = [
      { leader: 0, voters: 3, connected: 3 },
      { leader: -1, voters: 3, connected: 1 },
      { leader: 2, voters: 1, connected: 1 },
    ];
    const etcd = { states, seconds: [100, 200], subject: [0, 0], state: [1, 2] };
    const state = { ...stateAt(playback, 250), etcd: new TableState(etcd, 1, 2) };
    expect(mapControlPlane(state, 0)).toMatchObject({
      text: "etcd restored by hand · 1 of 1",
      health: "degraded",
    });
  });

  it("counts only the members that the leader reaches", () => {
    const { playback } = recorded({
      failures: "{ name: cut, kind: linkDown, scope: { between: [a, b] }, at: 1m }",
    });
    expect(mapLinks(stateAt(playback, 70)).map(({ health }) => health)).toEqual(["down", "ok", "ok"]);
    expect(membersAt(playback, 70)).toEqual(["leader", "cutOff", "running"]);
    expect(mapControlPlane(stateAt(playback, 70), 0).text).toBe("etcd quorum held · 2 of 3");
  });

  it("has no quorum to lose if it is managed", () => {
    const { playback } = recorded({
      controlPlane: "managed: true",
      failures: "{ name: outage, kind: power, scope: { region: eu }, at: 1m }",
    });
    const state = stateAt(playback, 100);
    expect(mapControlPlane(state, 0).text).toBe("Managed control plane");
    expect([quorumAlarm(state, 0), missingLeaders(state), lanesOf(playback, ETCD)]).toEqual([
      undefined,
      [],
      [],
    ]);
  });
});

describe("an application", () => {
  it("has its primary in the zone that the event log names, and none during the failover", () => {
    const { run, playback } = recorded({
      objects: workload("StatefulSet", "db", 3, "cpu: 1"),
      spec: "applications: { rules: [{ of: statefulset/default/db, serves: majority }] }",
      failures: "{ name: outage, kind: power, scope: { nodeOf: pod/default/db-0 }, at: 1m }",
    });
    const primaries = (seconds: number): string[] =>
      centresAt(playback, seconds).flatMap((centre) =>
        centre.primaries.map(({ selection }) => selection.name),
      );
    const events = run.events.filter(({ kind }) => kind === "Primary");
    expect(events.length).toBeGreaterThanOrEqual(3);
    for (const { atUs, detail } of events.slice(-2))
      expect(primaries(atUs / 1e6)).toEqual(detail === "none" ? [] : [detail]);
    expect(texts(missingLeaders(stateAt(playback, (events.at(-2)?.atUs ?? 0) / 1e6)))).toContain(
      "db: no primary",
    );
  });
});

describe("Pending pods", () => {
  it("are grouped by their own reasons", () => {
    const { playback } = recorded({
      objects: `${workload("Deployment", "wide", 3, "cpu: 9")}, ${workload("Deployment", "deep", 1, "memory: 9Gi")}`,
    });
    const { pending } = stateAt(playback, 60);
    expect(pending.map(({ reason, pods }) => [reason, pods.length])).toEqual([
      ["Insufficient cpu", 3],
      ["Insufficient memory", 1],
    ]);
  });
});

describe("the grid of nodes", () => {
  it.each([1, 24, 1_700, 130_000])("fits %i nodes, and finds each at its place", (count) => {
    const layout = gridLayout(count, 280, 150);
    const { x, y } = cellOrigin(layout, count - 1);
    expect(y + layout.size).toBeLessThanOrEqual(150);
    expect(layout.columns * layout.step).toBeLessThanOrEqual(280);
    expect(cellAt(layout, { x: x + layout.size / 2, y: y + layout.size / 2 })).toBe(count - 1);
  });
});
