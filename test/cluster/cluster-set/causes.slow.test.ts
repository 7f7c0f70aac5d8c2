/** Tests that failed requests are explained by the cluster in which they fail. */
import { describe, expect, it } from "vitest";
import { rankCauses } from "../../../src/report/causes.ts";
import { nodePool, workloadOf } from "../../small-scenario.ts";
import { CITY, MAIN, problemsOf, runOf, STANDBY, serviceOf, WEB, WORKLOAD } from "./support.ts";

const LOSE_MAIN = { kind: "power", scope: { cluster: "main" }, at: "2m" };
const EVERYWHERE = [{ service: "web", from: { main: "100/s", dr: "100/s" } }];

function causesOf(spec: object) {
  return rankCauses([runOf({ horizon: "6m", ...spec })]);
}

function withStandbyObjects(objects: object[], traffic: object[] = EVERYWHERE): object {
  return { clusters: [MAIN, { ...STANDBY, workload: { objects } }], workload: { ...WORKLOAD, traffic } };
}

describe("the causes in several clusters", () => {
  it("name the lost cluster, and ask for scaleUp in a standby without replicas", () => {
    const causes = causesOf({ clusters: [MAIN, { ...STANDBY, replicas: 0 }], failures: [LOSE_MAIN] });
    expect(causes).toMatchObject([
      {
        kind: "noReplicas",
        clause: expect.stringContaining("cluster dr"),
        remedy: expect.stringMatching(/cluster dr.*scaleUp/),
      },
      { kind: "entryFailover", clause: expect.stringContaining("cluster main") },
    ]);
    expect(causes.map(({ clause, remedy }) => [clause, remedy])).toMatchSnapshot();
  });

  it("ask for check.service only if another cluster could have answered", () => {
    const remedyWith = (replicas: number) =>
      causesOf({
        clusters: [MAIN, { ...STANDBY, replicas }],
        actors: [{ name: "mistake", at: "2m", cluster: "main", do: [{ scale: { of: WEB, replicas: 0 } }] }],
      })[0]?.remedy;
    expect(remedyWith(1)).toContain("check.service");
    const withoutStandby = remedyWith(0);
    expect(withoutStandby).not.toContain("check.service");
    expect(withoutStandby).toMatchSnapshot();
  });

  it("do not advise spreading pods to the centres of another cluster", () => {
    const reserved = nodePool("data", 1, { taints: [{ key: "data", effect: "NoSchedule" }] });
    const remote = { name: "remote", centres: [{ name: "far", nodePools: [nodePool("app", 1), reserved] }] };
    const { causes = [] } = runOf({
      topology: { sites: [CITY, remote] },
      workload: { ...WORKLOAD, traffic: EVERYWHERE },
      failures: [{ kind: "power", scope: { node: "far-app-0" }, at: "2m" }],
      horizon: "3m",
    });
    expect(causes[0]).toMatchObject({
      kind: "allReplicasLost",
      cluster: "dr",
      facts: { placement: { kind: "pinned", rules: ["tolerations"] } },
    });
  });

  it.each([
    ["serviceMissing", [workloadOf("web", 2)]],
    ["noPods", [serviceOf("web")]],
  ])("find what the manifests of a cluster lack: %s", (kind, objects) => {
    expect(runOf({ ...withStandbyObjects(objects), horizon: "2m" }).causes).toMatchObject([
      { kind, cluster: "dr" },
    ]);
  });

  it("apply a NetworkPolicy only in its own cluster", () => {
    const spec = { podSelector: {}, policyTypes: ["Ingress"] };
    const policy = {
      apiVersion: "networking.k8s.io/v1",
      kind: "NetworkPolicy",
      metadata: { name: "deny" },
      spec,
    };
    const { causes } = runOf({
      ...withStandbyObjects([...WORKLOAD.objects, policy]),
      network: { container: { plugin: "calico" } },
      horizon: "2m",
    });
    expect(causes).toMatchObject([{ kind: "networkPolicy", cluster: "dr", failedRequests: 6000 }]);
  });

  it("do not let a cluster without CoreDNS in its manifests depend on that of another", () => {
    const app = [...WORKLOAD.objects, workloadOf("api", 1), serviceOf("api")];
    const { causes } = runOf({
      clusters: [MAIN, { ...STANDBY, workload: { objects: app } }],
      network: { dns: { service: "dns" } },
      workload: {
        objects: [...app, workloadOf("dns", 0), serviceOf("dns")],
        traffic: EVERYWHERE,
        calls: [{ from: WEB, to: "api" }],
      },
      horizon: "2m",
    });
    expect(causes).toMatchObject([{ via: "service/default/dns", cluster: "main", failedRequests: 6000 }]);
  });
});

describe("default traffic", () => {
  it("starts in a pilot light only when the other cluster is lost", () => {
    const { causes } = runOf({
      clusters: [MAIN, { ...STANDBY, replicas: 0 }],
      workload: { objects: WORKLOAD.objects, defaultTraffic: { rate: "10/s" } },
      failures: [LOSE_MAIN],
      actors: [{ name: "disaster", at: "3m", do: [{ scaleUp: "dr" }] }],
      horizon: "5m",
    });
    expect(causes?.[0]).toMatchObject({ kind: "noReplicas", cluster: "dr", fromUs: 120e6 });
    expect(causes?.some(({ ongoing }) => ongoing)).toBe(false);
  });
});

describe("a Service that differs between clusters", () => {
  it("gets a warning if the difference is not simulated", () => {
    const service = serviceOf("web") as { spec: object };
    const problemsWith = (spec: object) =>
      problemsOf(
        withStandbyObjects([workloadOf("web", 2), { ...service, spec: { ...service.spec, ...spec } }]),
      ).problems;
    expect(problemsWith({ ports: [{ port: 8080 }] })).toEqual([]);
    expect(problemsWith({ trafficDistribution: "PreferClose" })).toEqual([
      expect.stringMatching(/spec\.clusters\[1\]: .*service\/default\/web/),
    ]);
  });
});
