/** What single parts of `init` write for hand-made facts. */
import { describe, expect, it } from "vitest";
import type { ClusterFacts } from "../../../src/scenario/init/facts.ts";
import { controlPlaneFlagsPart } from "../../../src/scenario/init/parts/control-plane-flags.ts";
import { tablePart } from "../../../src/scenario/init/parts/table.ts";
import type { TableService } from "../../../src/scenario/init/table/table.ts";
import type { ControlPlaneInput } from "../../../src/scenario/schema/control-plane.ts";
import { type Partly, partly } from "../../hand-made.ts";

describe("The static pods of the control plane", () => {
  const staticPod = (name: string, flags: string, tag = "latest") =>
    ({
      kind: "Pod",
      metadata: { labels: {} },
      spec: { containers: [{ name, image: `${name}:${tag}` }] },
      staticCommand: flags.split(" "),
    }) as const;
  const partOf = (controlPlane: ControlPlaneInput, ...given: ReturnType<typeof staticPod>[]) =>
    controlPlaneFlagsPart(partly<ClusterFacts>({ given, nodes: [], own: { cluster: { controlPlane } } }));
  const members = { a: 3 };

  it.each<[ControlPlaneInput, object | undefined]>([
    [{ etcd: { members } }, { electionTimeout: "2s", snapshotCount: 500, version: "3.5.21" }],
    [{ etcd: { members, heartbeatInterval: "1s", version: "3.6.0" } }, { snapshotCount: 500 }],
    [{ etcd: { members, snapshotCount: 9 } }, { electionTimeout: "2s", version: "3.5.21" }],
    [{ etcd: { members, external: true } }, undefined],
    [{ managed: true }, undefined],
    [{}, undefined],
  ])("add to the user's %j the settings of etcd %j", (stated, etcd) => {
    const { spec, assumptions } = partOf(
      stated,
      staticPod("etcd", "--election-timeout=2000 --snapshot-count 500", "3.5.21-0"),
      staticPod("kube-apiserver", "--max-requests-inflight=50 --max-mutating-requests-inflight=0"),
    );
    expect(spec?.controlPlane).toEqual({ etcd, apiServer: { maxRequestsInflight: 50 } });
    expect(assumptions).toEqual([]);
  });

  it("give the first version of etcd that is simulated, and name another", () => {
    const { assumptions } = partOf(
      { etcd: { members } },
      staticPod("etcd", "", "v2.3.8"),
      staticPod("etcd", "", "v3.5.21"),
    );
    expect(assumptions).toMatchObject([{ text: expect.stringMatching(/3\.5\.21.*2\.3\.8/) }]);
    expect(assumptions?.[0]?.text).toMatchSnapshot();
  });

  it("give no timer of the leader election if the user sets one", () => {
    const pod = staticPod("kube-controller-manager", "--leader-elect-lease-duration=30s");
    expect(partOf({}, pod).spec?.controlPlane?.controllerManager).toEqual({
      leaderElection: { leaseDuration: "30s" },
    });
    expect(partOf({ controllerManager: { leaderElection: { retryPeriod: "1s" } } }, pod).spec).toEqual({});
  });
});

describe("A row of a table", () => {
  const partOf = (row: Partly<TableService>) =>
    tablePart(
      partly<ClusterFacts>({
        table: [{ name: "web", key: "shop/web", profile: "", replicas: 3, calls: [], ...row }],
      }),
    );
  const textsOf = (row: Partly<TableService>) => partOf(row).assumptions?.map(({ text }) => text) ?? [];

  it.each<[Partly<TableService>, string[]]>([
    [{ autoscaler: { min: 2, targetPercent: 60 } }, ['add a column "busy"']],
    [
      { autoscaler: { min: 3 }, busyPercent: 40 },
      ["target of web is 80% CPU", "replicas of web are the minimum", "a part of the requests"],
    ],
    [{ growth: { percent: 5 } }, ["is per month"]],
    [{ growth: { percent: 0 } }, []],
    [{ growth: { percent: 5, months: 12 } }, []],
  ])("with %j adds the assumptions %j", (row, expected) => {
    expect(textsOf({})).toHaveLength(3);
    expect(textsOf(row).filter((text) => !textsOf({}).includes(text))).toEqual(
      expected.map((text) => expect.stringContaining(text)),
    );
  });

  it.each([
    [{ percent: 5 }, "5%"],
    [{ percent: 100, months: 2 }, "41.4214%"],
  ])("with the growth %j compounds at %s a month", (growth, rate) => {
    expect(partOf({ growth }).spec).toEqual({ plan: { growth: { "shop/web": rate } } });
  });
});
