import { describe, expect, it } from "vitest";
import { inventoryLines } from "../../../src/report/inventory-text.ts";
import { storeOfChart } from "../../../src/scenario/applications/store-products.ts";
import { annotated, compiledShop, gapsOf, resource, type Shop, withContainer } from "./support.ts";

const SIMULATED = { services: 0, workloads: 0, stores: [], nodes: 0, zones: 0, zoneTerm: "zone" };

function missingIn(shop: Shop): string | undefined {
  return inventoryLines({ simulated: SIMULATED, entries: compiledShop(shop).entries })[1]?.text;
}

function configured(variables: Readonly<Record<string, string | undefined>>, more: Shop = {}): Shop {
  const env = Object.entries(variables).map(([name, value]) =>
    value === undefined
      ? { name, valueFrom: { secretKeyRef: { name: "absent", key: "a" } } }
      : { name, value },
  );
  return {
    ...more,
    patches: { ...WITHOUT_STORE, "Deployment/web": withContainer({ env }), ...more.patches },
  };
}

const WITHOUT_STORE = { "Deployment/db": withContainer({ image: "api:1" }) };
const WITH_POSTGRES = { "Deployment/db": withContainer({ image: "postgres:17" }) };
const ORDERS = { name: "orders", preset: "rds-multi-az", centres: ["eu-west-1a", "eu-west-1b"] };

describe("a store outside the manifests", () => {
  it.each([
    ["POSTGRES_HOST", "pg.example.com", "PostgreSQL"],
    ["POSTGRES_HOST", undefined, "PostgreSQL"],
    ["DATABASE_URL", "mongodb+srv://app:hunter2@a.example.com/shop", "MongoDB"],
    ["BACKEND", "a.example.com:5432", "PostgreSQL"],
    ["DB_HOST", "a.example.com", "a database"],
  ])("is named for %s=%s, and changes no label", (name, value, product) => {
    const shop = configured({ [name]: value });
    expect(missingIn(shop)).toBe(`${product} outside the manifests (${name} of web).`);
    const { entries, unmodelled } = compiledShop(shop);
    expect(unmodelled).toEqual([]);
    expect(JSON.stringify(entries)).not.toMatch(/hunter2|example\.com/);
  });

  it("comes before a cache, and both come before a deciding gap", () => {
    const objects = [resource("Widget", "a", {})];
    expect(missingIn(configured({ REDIS_HOST: undefined, PGHOST: undefined }, { objects }))).toBe(
      "PostgreSQL outside the manifests (PGHOST of web); Redis or Valkey outside the manifests (REDIS_HOST of web); Widget shop/a.",
    );
  });

  it("ends with its entry in spec.external, which does not stand for a cache too", () => {
    const shop = configured(
      { REDIS_HOST: undefined, PGHOST: "pg.example.com" },
      { spec: { external: [ORDERS] } },
    );
    expect(gapsOf(shop)).toEqual(["assumed REDIS_HOST"]);
  });

  it("is not taken for an external service that another setting names", () => {
    const alias = {
      apiVersion: "v1",
      kind: "Service",
      metadata: { name: "payments", namespace: "shop" },
      spec: { type: "ExternalName", externalName: "pay.example.com" },
    };
    const external = [
      { name: "payments", service: "shop/payments", failover: "1m", centres: ["eu-west-1a"] },
    ];
    const variables = { PAYMENTS_URL: "http://payments", PGHOST: undefined };
    expect(gapsOf(configured(variables, { objects: [alias], spec: { external } }))).toEqual([
      "assumed PGHOST",
    ]);
  });

  it("may be the simulated one if its address is unknown, but not if that has a domain", () => {
    const more = { patches: WITH_POSTGRES };
    expect(gapsOf(configured({ DATABASE_URL: undefined }, more))).toEqual([]);
    expect(gapsOf(configured({ PGHOST: "pg.example.com" }, more))).toEqual(["assumed PGHOST"]);
  });
});

describe("a Secret that the input lacks", () => {
  const patches = {
    ...WITHOUT_STORE,
    "Deployment/web": withContainer({ envFrom: [{ secretRef: { name: "web-env" } }] }),
  };
  const workload = { defaultTraffic: { rate: "1/s" } };

  it("may name the database of a Service that users call", () => {
    expect(missingIn({ patches, workload })).toMatch(/^Secret shop\/web-env, .* database\.$/);
  });

  it("is not named if the Service has a database", () => {
    expect(missingIn({ patches: { ...patches, ...WITH_POSTGRES }, workload })).toBe("nothing.");
  });
});

describe("the order of the gaps", () => {
  function release(name: string, chart: string) {
    return resource("HelmRelease", name, { chart: { spec: { chart } } }, "shop", "helm.toolkit.fluxcd.io");
  }

  it("follows what they can hide", () => {
    const objects = [
      resource("Widget", "a", {}),
      release("tool", "mongodb-operator"),
      resource("EdgeProxy", "edge", {}),
      release("cache", "redis"),
      release("data", "mongodb"),
    ];
    const shop = { objects, patches: { "Deployment/web": annotated({ "example.com/pause": "yes" }) } };
    expect(gapsOf(shop).map((gap) => gap.replace(/^.*\//, ""))).toEqual([
      "data",
      "cache",
      "edge",
      "tool",
      "a",
      "pause",
    ]);
    expect(missingIn(shop)).toMatch(
      /^MongoDB \(HelmRelease shop\/data\); Redis or Valkey \(HelmRelease shop\/cache\); EdgeProxy/,
    );
  });

  it.each([
    ["postgresql-ha", "PostgreSQL"],
    ["mariadb-galera", "MySQL or MariaDB"],
    ["redis-cluster", "Redis or Valkey"],
    ["kafka-ui", undefined],
    ["prometheus-postgres-exporter", undefined],
  ])("takes the chart %s for %s", (chart, title) => {
    expect(storeOfChart(chart)?.title).toBe(title);
  });
});
