/** The recording and the map of a run with two clusters: `main` in centres a and b, and `dr` in centre far. */
import { describe, expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import { inspect } from "../../../src/report/playback/inspection.ts";
import { etcdLanes, lanesOf } from "../../../src/report/playback/lanes.ts";
import {
  clusterFailure,
  mapCentres,
  mapControlPlane,
  missingLeaders,
  withoutQuorum,
} from "../../../src/report/playback/map-data.ts";
import { playbackEvents } from "../../../src/report/playback/moments.ts";
import { type Playback, playbackOf } from "../../../src/report/playback/playback.ts";
import { activeFailures, type Selection } from "../../../src/report/playback/selection.ts";
import { stateAt } from "../../../src/report/playback/state.ts";
import { type DataCase, DB, MAIN_LOST, specOf, step } from "../../cluster/cluster-set/data-support.ts";
import { MAIN, runOf, STANDBY, WEB, WORKLOAD } from "../../cluster/cluster-set/support.ts";
import { workloadOf } from "../../small-scenario.ts";

const texts = (items: readonly { readonly text: string }[] = []): string[] => items.map(({ text }) => text);

function listed(
  playback: Playback,
  seconds: number,
  selection: Selection | undefined,
  title: string,
): string[] {
  const list = inspect(stateAt(playback, seconds), selection).lists?.find((one) => one.title === title);
  return (list?.items(10) ?? []).map(({ text, detail }) => `${text}: ${detail}`);
}

describe("the playback of two clusters", () => {
  const spec = {
    horizon: "7m",
    clusters: [MAIN, { ...STANDBY, replicas: "25%" }],
    network: {
      entryPoints: [
        {
          name: "gslb",
          kind: "dns",
          ttl: "10s",
          check: { every: "5s", failures: 2, service: "default/web" },
          prefer: ["city"],
        },
      ],
    },
    workload: {
      ...WORKLOAD,
      objects: [...WORKLOAD.objects, { ...workloadOf("db", 1), kind: "StatefulSet" }],
    },
    failures: [
      { kind: "crash", scope: { containersOf: "pod/default/db-0" }, cluster: "dr", at: "70s", for: "20s" },
      { kind: "crash", scope: { controlPlane: "dr" }, at: "2m", for: "30s" },
      { kind: "crash", scope: { scheduler: "far" }, at: "210s", for: "10s" },
      { kind: "power", scope: { cluster: "main" }, at: "4m" },
    ],
    actors: [{ name: "disaster", at: "5m", do: [{ scaleUp: "dr" }] }],
  };
  const run = runOf(spec, { playback: true });
  const playback = present(playbackOf(run), "the run was recorded");
  const at = (seconds: number) => stateAt(playback, seconds);

  it("does not change the results", () => {
    expect({ ...run, recording: undefined }).toEqual(runOf(spec));
  });

  it("has an etcd with its own quorum and leaders in each cluster", () => {
    expect([0, 1].map((cluster) => mapControlPlane(at(140), cluster).text)).toEqual([
      "etcd quorum held · 3 of 3",
      "etcd quorum lost · 0 of 3",
    ]);
    expect(withoutQuorum(at(140))).toEqual([1]);
    expect([140, 215].map((seconds) => texts(missingLeaders(at(seconds))))).toEqual([
      [],
      ["kube-scheduler in dr: no leader"],
    ]);
    expect(etcdLanes(playback).map(({ label, segments }) => `${label}: ${segments[0]?.text}`)).toEqual([
      expect.stringMatching(/^etcd in main: leader etcd-[ab]-\d, 3 of 3/),
      expect.stringMatching(/^etcd in dr: leader etcd-far-\d, 3 of 3/),
    ]);
  });

  it("tells pods of the same name apart", () => {
    const pods = ["main", "dr"].map((cluster): Selection => ({ kind: "pod", name: "default/db-0", cluster }));
    expect(pods.map((pod) => activeFailures(playback, 80, pod).length)).toEqual([0, 1]);
    expect(pods.map((pod) => inspect(at(80), pod).status?.health)).toEqual(["ok", "down"]);
    expect(pods.map((pod) => lanesOf(playback, pod)[0]?.label)).toEqual(["db-0 in main", "db-0 in dr"]);
  });

  it("counts the replicas of each cluster", () => {
    const web: Selection = { kind: "workload", name: WEB };
    expect([65, 410].map((seconds) => listed(playback, seconds, web, "By cluster"))).toEqual([
      ["Deployment web in main: 4 of 4", "Deployment web in dr: 1 of 1"],
      ["Deployment web in main: 0 of 4", "Deployment web in dr: 4 of 4"],
    ]);
    expect(inspect(at(410), web).status?.text).toBe("4 of 8 Ready and responding");
  });

  it("shows a lost cluster in centres that have power, and where the users go", () => {
    expect([0, 1].map((cluster) => clusterFailure(at(410), cluster)?.text)).toEqual(["down", undefined]);
    expect(mapCentres(at(410)).map(({ failure }) => failure)).toEqual([undefined, undefined, undefined]);
    const { explanation } = inspect(at(410), { kind: "cluster", name: "main" });
    expect(explanation?.[0]).toMatch(/main .* 4m/);
    expect(explanation).toMatchSnapshot();
    expect([65, 410].map((seconds) => listed(playback, seconds, undefined, "Clusters"))).toEqual([
      ["main: healthy; 100 % of traffic", "dr: healthy; no traffic"],
      ["main: down; no traffic", "dr: healthy; 100 % of traffic"],
    ]);
  });

  it("names the cluster in its events", () => {
    expect(texts(playbackEvents(playback))).toEqual(
      expect.arrayContaining([
        "The control plane of cluster dr was killed",
        "etcd in dr: quorum lost: 0 of 3 members, 2 needed",
        "3 pods became Ready in dr",
      ]),
    );
  });
});

describe("the primary of an application in two clusters", () => {
  const playbackWith = (data: DataCase): Playback =>
    present(
      playbackOf(runOf(specOf({ horizon: "5m", failures: [MAIN_LOST], ...data }), { playback: true })),
      "the run was recorded",
    );
  const primaries = (playback: Playback, seconds: number) =>
    mapCentres(stateAt(playback, seconds)).flatMap((centre) =>
      centre.primaries.map(({ selection }) => selection.cluster),
    );

  it("is one for a replicated store, and moves when a runbook promotes the standby", () => {
    const playback = playbackWith({ runbooks: { "4m": [step("promoteReplica", "dr")] } });
    expect([170, 230, 290].map((seconds) => primaries(playback, seconds))).toEqual([["main"], [], ["dr"]]);
    expect(texts(missingLeaders(stateAt(playback, 230)))).toEqual(["db: no primary"]);
    expect(texts(playbackEvents(playback))).toContainEqual(
      expect.stringMatching(/^db: primary db-\d in dr$/),
    );
  });

  it("is one in each cluster for independent stores", () => {
    const playback = playbackWith({ across: { mode: "independent" } });
    expect([170, 230].map((seconds) => primaries(playback, seconds))).toEqual([["main", "dr"], ["dr"]]);
    expect(missingLeaders(stateAt(playback, 230))).toEqual([]);
    expect(
      lanesOf(playback, { kind: "workload", name: DB, cluster: "dr" }).map(({ label }) => label),
    ).toEqual(["db in dr", "Primary in dr"]);
  });
});
