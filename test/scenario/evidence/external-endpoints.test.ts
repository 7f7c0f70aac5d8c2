import { describe, expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import { simulate } from "../../../src/cluster/simulate.ts";
import { managedEndpointOf } from "../../../src/kube/read/managed-endpoints.ts";
import { reducedManifest } from "../../../src/kube/read/reduce/reduce.ts";
import { KNOWN_PRODUCTS } from "../../../src/products/known-products.ts";
import { app, company } from "../../outages/company.ts";
import { warnedIn } from "../../simplifications/evidence.ts";
import { object } from "./objects.ts";

const rds = (labels: string) => `${labels}.eu-west-1.rds.amazonaws.com`;
const cache = (labels: string) => `${labels}.euw1.cache.amazonaws.com`;
const [INSTANCE, WRITER, READER] = [rds("db-1.abc"), rds("db.cluster-abc"), rds("db.cluster-ro-abc")];
const AURORA = { preset: "aurora", centres: ["a", "b", "c"] };

const alias = (externalName: string, name = "db") =>
  object("v1", "Service", name, { spec: { type: "ExternalName", externalName } });

function compiled(objects: readonly object[], entry: object = AURORA, spec: object = {}, env: object[] = []) {
  const containers = [{ name: "main", image: "web:1", env }];
  const pod = { containers, nodeSelector: { "topology.kubernetes.io/zone": "c" } };
  return company(
    1,
    [...app("web", 1, { pod }), ...objects],
    { horizon: "5m", controlPlane: { managed: true }, external: [{ name: "db", ...entry }], ...spec },
    { calls: [{ from: "deployment/default/web", to: "db" }] },
  );
}

const readingOf = ({ model, evidence }: ReturnType<typeof compiled>) =>
  model.external?.[0]?.staysOnInstance ? "stays" : (warnedIn({ evidence })[0]?.warning ?? "follows");

describe("the endpoint of an external service", () => {
  it.each([
    [INSTANCE, "instance"],
    ["DB-1.abc.rds.cn-north-1.amazonaws.com.cn.", "instance"],
    [WRITER, "primary"],
    [READER, "readers"],
    [rds("db.cluster-custom-abc"), undefined],
    [rds("db.proxy-abc"), undefined],
    [rds("reads.endpoint.proxy-abc"), undefined],
    ["db.global-abc.global.rds.amazonaws.com", undefined],
    [cache("db-001.abc.0001"), "instance"],
    [cache("db-002.db.abc"), "instance"],
    [cache("db-0001-001.abc.0001"), undefined],
    [cache("db-001.abc.ng.0001"), "primary"],
    [cache("master.db.abc"), "primary"],
    [cache("db-ro.abc.ng.0001"), "readers"],
    [cache("replica.db.abc"), "readers"],
    [cache("db-001.abc.clustercfg"), undefined],
  ])("%s leads to %s, also in a reduced copy", (host, leadsTo) => {
    expect(managedEndpointOf(host)?.leadsTo).toBe(leadsTo);
    const { externalName } = reducedManifest(alias(host), KNOWN_PRODUCTS).spec as { externalName: string };
    expect(externalName).not.toContain("abc");
    expect(managedEndpointOf(externalName)).toEqual(managedEndpointOf(host));
  });

  it.each([
    [[alias(INSTANCE)], AURORA, "stays"],
    [[alias(INSTANCE)], { ...AURORA, preset: "rds-multi-az-cluster" }, "stays"],
    [[alias(INSTANCE)], { preset: "rds-multi-az", centres: ["a", "b"] }, "follows"],
    [[alias(INSTANCE)], { ...AURORA, centres: ["a"] }, "follows"],
    [[alias(cache("db-001.abc.0001"))], { failover: "30s", centres: ["a", "b"] }, "stays"],
    [[alias(WRITER)], AURORA, "follows"],
    [[alias(READER)], AURORA, "readerEndpoint"],
    [[alias(READER), alias(WRITER, "db-ro")], AURORA, "readerEndpoint"],
  ])("is read from the externalName (%#)", (objects, entry, reading) => {
    expect(readingOf(compiled(objects, entry))).toBe(reading);
  });

  it.each([
    [[INSTANCE], "instanceEndpoint"],
    [[READER], "readerEndpoint"],
    [[READER, WRITER], "follows"],
    [[INSTANCE, rds("db.proxy-abc")], "follows"],
  ])("is only a doubt in the callers' settings %j", (hosts, reading) => {
    const env = hosts.map((host, index) => ({ name: `DB_${index}`, value: `postgres://${host}:5432/shop` }));
    expect(readingOf(compiled([], AURORA, {}, env))).toBe(reading);
  });

  it("may be a reader endpoint if the name of its Service says so", () => {
    const external = [{ name: "reads", service: "db-ro", ...AURORA }];
    expect(readingOf(compiled([alias(WRITER), alias(READER, "db-ro")], AURORA, { external }))).toBe(
      "follows",
    );
  });

  it.each([
    ["another caller has the cluster endpoint", "worker", { failover: "30s" }, "db", "instanceEndpoint"],
    ["the caller also uses a cache", "web", { failover: "30s" }, "other", "instanceEndpoint"],
    [
      "another caller uses another database",
      "worker",
      { preset: "rds-multi-az" },
      "other",
      "instanceEndpoint",
    ],
    ["the caller also uses another database", "web", { preset: "rds-multi-az" }, "other", "follows"],
  ])("is read from the settings of each caller if %s", (_, caller, other, to, reading) => {
    const naming = (name: string, value: string) =>
      app(name, 1, { pod: { containers: [{ name, image: "app:1", env: [{ name: "PGHOST", value }] }] } });
    const external = [
      { name: "db", ...AURORA },
      { name: "other", centres: ["a"], ...other },
    ];
    const calls = [
      { from: "deployment/default/web", to: "db" },
      { from: `deployment/default/${caller}`, to },
    ];
    const objects = [...naming("web", INSTANCE), ...naming("worker", WRITER)];
    expect(readingOf(company(1, objects, { controlPlane: { managed: true }, external }, { calls }))).toBe(
      reading,
    );
  });

  it("follows the primary if the scenario accepts that", () => {
    const assumptions = [{ accepts: "storeSetting", text: "the driver finds the writer" }];
    expect(readingOf(compiled([alias(INSTANCE)], AURORA, { assumptions }))).toBe("follows");
  });

  it.each([
    [INSTANCE, ["instanceEndpoint"]],
    [WRITER, []],
  ])("%s decides whether requests still fail after a failover and a repair", (host, lasting) => {
    const failures = [{ kind: "power", scope: { centre: "a" }, at: "90s", for: "2m" }];
    const { model, policies } = compiled([alias(host)], AURORA, { failures });
    const { causes = [] } = simulate(model, present(policies[0], "a policy"), 0);
    expect(causes.filter(({ ongoing }) => ongoing).map(({ kind }) => kind)).toEqual(lasting);
  });
});
