import { describe, expect, it } from "vitest";
import { MINUTE, parseDuration } from "../../../src/base/units/time.ts";
import { node, service, workload } from "./fixtures.ts";
import { studyOf, THREE_CENTRES, tableWith } from "./generated-study.ts";

const TABLE = `name,replicas,cpu,memory,calls,profile,busy
admin,1,1,1Gi,,,
web,2,1,1Gi,api,,20%
api,1,1,1Gi,db,,
db,3,1,1Gi,,patroni,
`;

const three = studyOf(THREE_CENTRES, TABLE);
const two = studyOf("city=a,b", tableWith("patroni"));
const one = studyOf("dc=dc", "name,replicas,cpu,memory,busy\nweb,2,1,1Gi,20%\n");

describe("A generated study", () => {
  it("lists each failure with runs of its own, and one node as an example", () => {
    const ofCentres = ["centre-lost", "centre-cut-off", "link-down", "node-of-web"];
    expect([three, two, one].map(({ spec }) => spec.failures?.map(({ name }) => name))).toEqual([
      ["city-lost", ...ofCentres.with(3, "node-of-admin")],
      ofCentres,
      ["node-lost"],
    ]);
    expect(one.spec).toMatchObject({
      replications: 1,
      failures: [{ scope: { eachNode: true }, separateRuns: true }],
    });
  });

  it("fails 2m after the warm-up, for 100m if there is a disaster and otherwise for 20m", () => {
    const minutes = (time: unknown): number => (parseDuration(`${time}`) ?? 0) / MINUTE;
    expect([three, two, one].map(({ spec }) => minutes(spec.horizon) - minutes(spec.warmUp))).toEqual([
      102, 102, 22,
    ]);
  });

  it("links every two centres, and reroutes only through a third", () => {
    expect(three.spec.topology).toMatchObject({
      links: [
        { between: ["a", "b"], oneWay: "500us" },
        { between: ["a", "far"], oneWay: "10ms" },
        { between: ["b", "far"], oneWay: "10ms" },
      ],
      routing: { protocol: "bgp", bfd: { interval: "1s", multiplier: 3 } },
    });
    expect([two.spec.topology?.routing, one.spec.topology?.links]).toEqual([undefined, undefined]);
  });

  it("sends users to the Services without a caller, and lets DNS check the one that depends on most", () => {
    expect(three.spec.workload?.traffic?.map(({ service }) => service)).toEqual([
      "default/web",
      "default/admin",
    ]);
    expect(three.spec.network?.entryPoints).toMatchObject([
      { kind: "dns", check: { failures: 3, service: "default/web" } },
    ]);
    expect(one.spec.network?.entryPoints).toBeUndefined();
  });

  it("assumes a load and a replication mode only where the table has none", () => {
    const stated = { of: "deployment/default/web", busy: "20%" };
    expect([three.spec.workload?.load, one.spec.workload?.load]).toEqual([
      [{ busy: "30%" }, stated],
      [stated],
    ]);
    expect(three.spec.applications?.rules).toMatchObject([{ replication: { mode: "sync" } }]);
    expect(three.warnings).toEqual([expect.stringContaining("api as stateless")]);
  });

  it("writes a repeated value once, and lists the placeholders before the other assumptions", () => {
    expect(three.text.match(/(?<=: )&[\w-]+/g)).toEqual([
      "&city-pools",
      "&local-delay",
      "&delay",
      "&lag",
      "&fence",
      "&promote",
      "&users",
    ]);
    expect(three.text).toMatch(
      /REPLACE: the nodes in each centre of city.*REPLACE: the nodes in far.*&delay 10ms/s,
    );
    expect(two.text).toContain("&delay 500us");
    expect(one.text).not.toContain(": &");
    const isPlain = three.spec.assumptions?.map(({ placeholder }) => placeholder === undefined);
    expect(isPlain).toEqual(isPlain?.toSorted());
    expect(three.text).not.toContain("field: workload.defaultTraffic");
  });

  it("suggests a comparison only if it has alternatives", () => {
    expect(three.text).toContain("seatrial compare scenario.yaml etcd-2-2-1.yaml etcd-2-1-0.yaml");
    expect(two.text).toContain("seatrial compare scenario.yaml cluster-per-centre.yaml\n");
    expect(one.text).not.toContain("seatrial compare");
  });

  it("keeps the replication of manifests, guesses a product from its name, and sends no users to a store", () => {
    const cluster = {
      apiVersion: "postgresql.cnpg.io/v1",
      kind: "Cluster",
      metadata: { name: "db", namespace: "shop" },
      spec: { instances: 3, storage: { size: "1Gi" } },
    };
    const { spec, warnings } = studyOf(
      THREE_CENTRES,
      "name,replicas,cpu,memory,calls\nweb,3,1,1Gi,db-rw redis mysql\nmysql,2,1,1Gi,\n",
      [cluster, workload("StatefulSet", "redis", 2), service("redis", "redis")],
    );
    expect(spec.applications?.rules).toMatchObject([
      { profile: "mysql-replication" },
      { profile: "redis-sentinel" },
      { replication: { mode: "async" } },
    ]);
    expect(spec.workload?.traffic).toMatchObject([{ service: expect.stringMatching(/web$/) }]);
    expect(warnings.join("\n")).toMatch(/redis has 2 replicas/);
  });

  it("needs a Service, and no Nodes", () => {
    expect(() => studyOf("x=a", "", [workload("Deployment", "web", 2)])).toThrow("expected a Service");
    expect(() => studyOf("x=a", tableWith(), [node("n", "a")])).toThrow("without Nodes");
  });
});
