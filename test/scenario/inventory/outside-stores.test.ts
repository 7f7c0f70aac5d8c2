import { describe, expect, it } from "vitest";
import { inventoryLines } from "../../../src/report/inventory-text.ts";
import { storeOfChart } from "../../../src/scenario/applications/store-products.ts";
import { annotated, compiledShop, gapsOf, resource, type Shop, withContainer, withPod } from "./support.ts";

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
    ["ConnectionStrings__Default", undefined, "a database"],
    ["GRAPH", "bolt://a.example.com", "Neo4j"],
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

  it("is named for a workload without a Service", () => {
    const worker = withContainer({ env: [{ name: "DB_HOST", value: "pg.example.com" }] });
    const patches = {
      "Deployment/reports": worker,
      "Service/reports": { spec: { selector: { app: "web" } } },
    };
    expect(missingIn({ patches: { ...WITHOUT_STORE, ...patches } })).toBe(
      "a database outside the manifests (DB_HOST of reports).",
    );
  });

  describe("beside the database of another program", () => {
    const blog = withContainer({ image: "wordpress:6", env: [{ name: "DB_HOST", value: "db" }] });
    const more = { patches: { ...WITH_POSTGRES, "Deployment/reports": blog }, workload: { calls: [] } };
    const MISSING = /^a database .*, possibly shop\/db \(DB_HOST of web\)\.$/;

    it.each([undefined, "other-release-db"])("may be that one if its address is %s", (value) => {
      expect(missingIn(configured({ DB_HOST: value }, more))).toMatch(MISSING);
    });

    it("may be a cache that it does not call", () => {
      const patches = { ...more.patches, "Deployment/db": withContainer({ image: "redis:8" }) };
      expect(missingIn(configured({ REDIS_URL: undefined }, { ...more, patches }))).toContain(
        "possibly shop/db",
      );
    });

    it("may be that one if its address is encrypted", () => {
      const stringData = { DB_HOST: "ENC[AES256_GCM,data:a.b.c,type:str]" };
      const secret = {
        apiVersion: "v1",
        kind: "Secret",
        metadata: { name: "env", namespace: "shop" },
        stringData,
      };
      const web = withContainer({ envFrom: [{ secretRef: { name: "env" } }] });
      const patches = { ...more.patches, "Deployment/web": web };
      expect(missingIn({ ...more, patches, objects: [secret] })).toMatch(MISSING);
    });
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

  const mounting = (secretName: string) =>
    withPod({
      containers: [
        { name: "main", image: "app:1", volumeMounts: [{ name: "files", mountPath: "/etc/app" }] },
      ],
      volumes: [{ name: "files", secret: { secretName } }],
    });

  it("may do so in a Service that the entry Service calls", () => {
    const api = withContainer({ envFrom: [{ secretRef: { name: "api-env" } }] });
    expect(missingIn({ patches: { "Deployment/db": api }, workload })).toMatch(/^Secret shop\/api-env, /);
  });

  it("may do so as a mounted configuration, but not as a certificate", () => {
    const missingWith = (name: string) =>
      missingIn({ patches: { ...WITHOUT_STORE, "Deployment/web": mounting(name) }, workload });
    expect(missingWith("web-config")).toMatch(/^Secret shop\/web-config, /);
    expect(missingWith("web-tls")).toBe("nothing.");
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

  it("starts with a folder that is named after a database, which explains the addresses and Secrets", () => {
    const omittedSources = ["docs", "charts/shop-neo4j"].map((path) => ({
      path,
      reason: "it is not rendered",
    }));
    const web = withContainer({
      env: [{ name: "NEO4J_URI", value: "bolt://graph:7687" }],
      envFrom: [{ secretRef: { name: "web-env" } }],
    });
    expect(missingIn({ patches: { "Deployment/web": web }, spec: { omittedSources } })).toBe(
      "Neo4j (charts/shop-neo4j); docs.",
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
