/** Which entry Services are suspected of needing a database or a back end to which no call leads. */

import { describe, expect, it } from "vitest";
import { ANNOTATION_NAMED_SERVICES } from "../../../src/kube/api/well-known.ts";
import { app, company } from "../../outages/company.ts";
import { init, load, node } from "../init/fixtures.ts";
import { object, pod } from "./objects.ts";

type Plain = Record<string, unknown>;

const EXPOSED = { type: "LoadBalancer" };
const withContainer = (container: Plain): Plain => ({
  containers: [{ name: "main", image: "app:1", ...container }],
});
const SEALED = withContainer({ envFrom: [{ secretRef: { name: "settings" } }] });
const naming = (host: string, image = "app:1") => pod(image, { STORE_HOST: host });
const site = (name: string, spec: object = {}) => app(name, 1, { pod: spec, service: EXPOSED });
const store = (name: string, image = "postgres:17") =>
  app(name, 1, { kind: "StatefulSet", pod: pod(image, {}) });
const inNamespace = (namespace: string, ...objects: object[][]): object[] =>
  (objects.flat() as { metadata: object }[]).map((manifest) => ({
    ...manifest,
    metadata: { ...manifest.metadata, namespace },
  }));

const idsOf = ({ evidence }: Pick<ReturnType<typeof company>, "evidence">): string[] =>
  (evidence.hiddenCall ?? []).map(({ id }) => id.replace(/\w+\/(?:default\/)?([\w/-]+)/g, "$1"));
const suspected = (...objects: object[][]): string[] => idsOf(company(3, objects.flat()));

describe("a database in the namespace of an entry Service", () => {
  it("is suspected if no request reaches it, even if an internal Service calls it", () => {
    expect(suspected(site("web"), store("db"))).toEqual(["web db"]);
    expect(suspected(site("web"), app("api", 1, { pod: naming("db") }), store("db"))).toEqual(["web db"]);
    expect(suspected(site("web", naming("api")), app("api", 1, { pod: naming("db") }), store("db"))).toEqual(
      [],
    );
  });

  it("is suspected of the callee that has hidden settings", () => {
    expect(suspected(site("web", naming("api")), app("api", 1, { pod: SEALED }), store("db"))).toEqual([
      "api db",
    ]);
  });

  it("is suspected of a second entry Service only if that has hidden settings", () => {
    const shop = site("shop", naming("db"));
    expect(suspected(shop, site("blog"), store("db"))).toEqual([]);
    expect(suspected(shop, site("blog", SEALED), store("db"))).toEqual(["blog db"]);
    const reading = (name: string) =>
      withContainer({ env: [{ name, valueFrom: { secretKeyRef: { name: "keys", key: "value" } } }] });
    expect(suspected(shop, site("blog", reading("DB_PASSWORD")), store("db"))).toEqual(["blog db"]);
    for (const name of ["REDIS_URL", "API_TOKEN"])
      expect(suspected(shop, site("blog", reading(name)), store("db"))).toEqual([]);
  });

  it("is suspected of a second entry Service with hidden settings, although that has a broker", () => {
    const env = [{ name: "STORE_HOST", value: "queue" }];
    const blog = site("blog", withContainer({ env, envFrom: [{ secretRef: { name: "settings" } }] }));
    expect(suspected(site("shop", naming("db")), blog, store("db"), store("queue", "rabbitmq:4"))).toEqual([
      "blog db",
    ]);
  });

  it("is suspected if its call seems optional, unless that is for telemetry", () => {
    const withVariable = (name: string) =>
      suspected(site("web", pod("app:1", { [name]: "db" })), store("db"));
    expect([withVariable("EXTERNAL_DB_HOST"), withVariable("TRACING_HOST")]).toEqual([["web db"], []]);
  });

  it("does not count as reached through a console", () => {
    expect(suspected(site("web"), site("console", naming("db", "phpmyadmin:5")), store("db"))).toEqual([
      "web db",
    ]);
  });

  it("is not suspected if it is a cache, or belongs to monitoring or to another store", () => {
    expect(suspected(site("web"), store("cache", "redis:8"))).toEqual([]);
    expect(
      suspected(site("web"), store("index", "elasticsearch:9"), app("jaeger", 1, { pod: naming("index") })),
    ).toEqual([]);
    const broker = app("broker", 1, { kind: "StatefulSet", pod: naming("zk", "kafka:3") });
    expect(suspected(site("web"), broker, store("zk", "zookeeper:3"))).toEqual(["web broker"]);
  });

  it("is reached through its known client, if a NetworkPolicy admits no other", () => {
    const onlyApi = object("networking.k8s.io/v1", "NetworkPolicy", "db", {
      spec: {
        podSelector: { matchLabels: { app: "db" } },
        ingress: [{ from: [{ podSelector: { matchLabels: { app: "api" } } }] }],
      },
    });
    expect(suspected(site("web"), app("api", 1, { pod: naming("db") }), store("db"), [onlyApi])).toEqual([
      "web api",
    ]);
    expect(suspected(site("web"), app("api", 1), store("db"), [onlyApi])).toEqual([]);
    // This policy admits none of the workloads, so it shows nothing about them.
    expect(suspected(site("web"), store("db"), [onlyApi])).toEqual(["web db"]);
  });
});

describe("a database in another namespace", () => {
  it("is suspected if that has only stores, or is named as shared", () => {
    expect(suspected(site("web", SEALED), inNamespace("mc-pg", store("db")))).toEqual(["web mc-pg/db"]);
    const platform = inNamespace("platform", store("db"), site("login", naming("db")));
    expect(suspected(site("web", SEALED), platform)).toEqual(["web platform/db"]);
  });

  it("is not suspected if it is that of another application or of monitoring", () => {
    expect(suspected(site("web", SEALED), inNamespace("wiki", store("db"), app("wiki", 1)))).toEqual([]);
    expect(suspected(site("web", SEALED), inNamespace("monitoring", store("db")))).toEqual([]);
  });

  it("is not suspected of an entry Service that shows all its settings and has a database", () => {
    expect(suspected(site("web", naming("db")), store("db"), inNamespace("postgres", store("main")))).toEqual(
      [],
    );
  });
});

describe("a back end", () => {
  it("is suspected of serving a front end with hidden settings", () => {
    expect(suspected(site("web", SEALED), site("api"))).toEqual(["web api"]);
    expect(suspected(site("web", SEALED), app("shop-backend", 1))).toEqual(["web shop-backend"]);
    expect(suspected(site("web"), site("api"))).toEqual([]);
    expect(suspected(site("web", SEALED), site("wiki"))).toEqual([]);
  });

  it("is suspected if a Secret has its address, but not if that has a third party's", () => {
    const reading = (name: string) =>
      withContainer({ env: [{ name, valueFrom: { secretKeyRef: { name: "keys", key: "value" } } }] });
    expect(suspected(site("web", reading("NEXT_PUBLIC_API_URL")), site("api"))).toEqual(["web api"]);
    expect(suspected(site("web", reading("STRIPE_API_URL")), site("api"))).toEqual([]);
  });

  it("is suspected only if a key of a SealedSecret can hold its address", () => {
    const withKey = (key: string) => {
      const spec = { encryptedData: { [key]: "AgB4" } };
      const sealed = object("bitnami.com/v1alpha1", "SealedSecret", "settings", { spec });
      return suspected(site("web", SEALED), site("api"), [sealed]);
    };
    for (const key of ["API_URL", "UPSTREAM_URL", "CORE_HOST"]) expect(withKey(key)).toEqual(["web api"]);
    for (const key of ["SENTRY_DSN", "MAILCHIMP_KEY"]) expect(withKey(key)).toEqual([]);
  });

  it("is not suspected if the front end has a database or another back end", () => {
    const sealedNaming = (value: string) =>
      withContainer({ env: [{ name: "STORE_HOST", value }], envFrom: [{ secretRef: { name: "settings" } }] });
    expect(suspected(site("web", sealedNaming("db")), site("api", naming("db")), store("db"))).toEqual([]);
    expect(suspected(site("web", sealedNaming("api")), site("api"), site("admin-api"))).toEqual([]);
  });

  it("of another namespace is suspected unless a front end there explains it", () => {
    const shared = inNamespace("core", site("api"), site("api-search", SEALED));
    const wiki = inNamespace("wiki", site("wiki-web"), site("wiki-api"));
    expect(suspected(site("web", SEALED), shared, wiki)).toEqual(["web core/api"]);
    expect(suspected(site("web", SEALED), site("backend"), shared)).toEqual(["web backend"]);
  });

  it("stays suspected in the copy of a snapshot", () => {
    const objects = [...site("web", SEALED), ...site("api")] as Plain[];
    expect(idsOf(load(init([node("n1", "a"), node("n2", "b"), ...objects])))).toEqual(["web api"]);
  });
});

describe("a list of calls", () => {
  const objects = [...site("web", naming("api")), ...app("api", 1), ...store("db")];

  it("ends the doubt, unless it is still an assumption", () => {
    const assumptions = [{ text: "inferred", field: "workload.calls" }];
    expect(idsOf(company(3, objects, {}, { calls: [] }))).toEqual([]);
    expect(idsOf(company(3, objects, { assumptions }, { calls: [] }))).toEqual(["web db"]);
  });

  it("that init has inferred leaves the doubt", () => {
    expect(idsOf(load(init(objects as Plain[])))).toEqual(["web db"]);
  });
});

it("the copy of a snapshot keeps the doubt that hidden settings raise", () => {
  const objects = [...site("shop", naming("db")), ...site("blog", SEALED), ...store("db")] as Plain[];
  const files = init([node("n1", "a"), node("n2", "b"), ...objects]);
  expect(files.some(({ text }) => text.includes(ANNOTATION_NAMED_SERVICES))).toBe(true);
  expect(idsOf(load(files))).toEqual(["blog db"]);
});
