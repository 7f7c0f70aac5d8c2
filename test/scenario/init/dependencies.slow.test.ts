import { describe, expect, it } from "vitest";
import { unconditional } from "../../../src/base/assumption.ts";
import { init, load, service, workload } from "./fixtures.ts";

type Plain = Record<string, unknown>;

const app = (name: string, container: Plain = {}): Plain[] => [
  workload("Deployment", name, 1, { containers: [{ name: "main", image: "app:1", ...container }] }),
  service(name, name),
];
const env = (name: string, value: string): Plain => ({ env: [{ name, value }] });
const data = (kind: string, name: string, key: string, entries: Plain): Plain => ({
  apiVersion: "v1",
  kind,
  metadata: { name },
  [key]: entries,
});
const scenarioOf = (items: Plain[]): string =>
  init(items).find(({ path }) => path === "scenario.yaml")?.text ?? "";
const callsOf = (items: Plain[]): string[] =>
  [...scenarioOf(items).matchAll(/from: \w+\/default\/(\S+), to: default\/([\w-]+)/g)].map(
    ([, from, to]) => `${from}>${to}`,
  );

describe("the calls that init infers", () => {
  it.each([
    env("DB_HOST", "db"),
    env("STORE", "db:80"),
    env("STORE", "jdbc:postgresql://db/shop"),
    env("STORE", "db.$(POD_NAMESPACE).svc.cluster.local"),
    env("DSN", "host=db port=5432"),
    { args: ["--db-host", "db"] },
    { args: ["--endpoint=dnssrv+_grpc._tcp.db.default.svc.cluster.local"] },
    env("STORE", "db.installed-here.svc:5432"),
    env("DSN", "Data Source=db,80;User Id=shop"),
  ])("include the Service in %j", (container) => {
    expect(callsOf([...app("web", container), ...app("db")])).toEqual(["web>db"]);
  });

  it.each([
    env("DB_NAME", "db"),
    env("STORE", "postgres://db:secret@elsewhere.example.com/db"),
    env("STORE", "https://db.example.com"),
    env("IMAGE", "db:16"),
    env("STORE", "https://db.io"),
    env("OTEL_EXPORTER_OTLP_ENDPOINT", "http://db:80"),
    env("PEER_ADDR", "web:80"),
  ])("do not include %j", (container) => {
    expect(callsOf([...app("web", container), ...app("db")])).toEqual([]);
  });

  it("name the variable and its file, but never a value", () => {
    const secret = data("Secret", "s", "data", { url: btoa("postgres://admin:hunter2@db/shop") });
    const container = { env: [{ name: "DSN", valueFrom: { secretKeyRef: { name: "s", key: "url" } } }] };
    const text = scenarioOf([...app("web", container), ...app("db"), secret]);
    expect(text).toContain("to: default/db } # DSN (input.json:1)");
    expect(text).not.toMatch(/hunter2|admin/);
  });

  it("have no cycle, and say what was left out", () => {
    const items = [...app("a", env("URL", "http://b")), ...app("b", env("URL", "http://a"))];
    expect(callsOf(items)).toEqual(["a>b"]);
    expect(load(init(items)).assumptions?.map(({ text }) => text)).toContainEqual(
      expect.stringContaining("cyclic call to default/a"),
    );
  });

  it("lead away from the exposed Service, whichever comes first", () => {
    const [web = {}] = app("web", env("URL", "http://cart"));
    const items = [
      web,
      service("web", "web", { type: "LoadBalancer" }),
      ...app("cart", { env: ["web", "rates"].map((name) => ({ name, value: `http://${name}` })) }),
      ...app("rates", env("URL", "http://cart")),
    ];
    for (const ordered of [items, items.toReversed()])
      expect(callsOf(ordered).toSorted()).toEqual(["cart>rates", "web>cart"]);
  });

  it("take only outside Services from a configuration that components share", () => {
    const shared = { envFrom: [{ configMapRef: { name: "all" } }] };
    const all = data("ConfigMap", "all", "data", { A_URL: "http://a", B_URL: "http://b", DB_HOST: "db" });
    expect(callsOf([...app("a", shared), ...app("b", shared), ...app("db"), all])).toEqual(["a>db", "b>db"]);
  });

  it("include a database that reads its client's ConfigMap", () => {
    const shared = { envFrom: [{ configMapRef: { name: "all" } }] };
    const all = data("ConfigMap", "all", "data", { WEB_URL: "http://web", DB_HOST: "db" });
    expect(callsOf([...app("web", shared), ...app("db", { ...shared, image: "postgres:17" }), all])).toEqual([
      "web>db",
    ]);
  });

  it("include a database that is known only by its port, and that reads its client's ConfigMap", () => {
    const shared = { envFrom: [{ configMapRef: { name: "all" } }] };
    const all = data("ConfigMap", "all", "data", { URL: "postgresql://books:80/books" });
    const books = app("books", { ...shared, ports: [{ containerPort: 5432 }] });
    expect(callsOf([...app("web", shared), ...books, all])).toEqual(["web>books"]);
  });

  it("lead from the one program that a shared list of addresses omits, and not between those that it lists", () => {
    const reader = (name: string) => app(name, { image: name, envFrom: [{ configMapRef: { name: "all" } }] });
    const all = data("ConfigMap", "all", "data", { A_URL: "http://a", B_URL: "http://b" });
    expect(callsOf([...reader("web"), ...reader("a"), ...app("b"), all])).toEqual(["web>a", "web>b"]);
  });

  it("include a data store that only an init container names, but no other Service", () => {
    const initContainers = [{ name: "wait", image: "busybox", args: ["nc -z db 80 && nc -z setup 80"] }];
    const web = [workload("Deployment", "web", 1, { initContainers }), service("web", "web")];
    expect(callsOf([...web, ...app("db", { image: "mysql:8" }), ...app("setup")])).toEqual(["web>db"]);
  });

  it("ignore the keys of a ConfigMap that a volume does not project", () => {
    const files = data("ConfigMap", "files", "data", { one: "url: http://a", two: "url: http://b" });
    const volumes = [{ name: "files", configMap: { name: "files", items: [{ key: "one", path: "one" }] } }];
    const web = [workload("Deployment", "web", 1, { volumes }), service("web", "web")];
    expect(callsOf([...web, ...app("a"), ...app("b"), files])).toEqual(["web>a"]);
  });

  it("do not make a replica of a data store fail with its primary", () => {
    const replica = app("copy", { image: "redis:7", args: ["--replicaof db 80"] });
    expect(callsOf([...replica, ...app("db", { image: "redis:7" })])).toEqual([]);
  });

  it("follow the Secret that an operator creates", () => {
    const cluster = {
      apiVersion: "postgresql.cnpg.io/v1",
      kind: "Cluster",
      metadata: { name: "pg" },
      spec: { instances: 2 },
    };
    const container = { env: [{ name: "DSN", valueFrom: { secretKeyRef: { name: "pg-app", key: "uri" } } }] };
    expect(callsOf([...app("web", container), cluster])).toEqual(["web>pg-rw"]);
  });
});

describe("what init says that it cannot know", () => {
  const assumed = (items: Plain[], about: RegExp): string[] =>
    unconditional(load(init(items)).assumptions)
      .map(({ text }) => text)
      .filter((text) => about.test(text));

  it("names the internal Services that nothing is configured to call", () => {
    const [web = {}] = app("web", env("URL", "http://a"));
    const items = [web, service("web", "web", { type: "NodePort" }), ...app("a"), ...app("b")];
    expect(assumed(items, /no other Service/)).toEqual([expect.stringContaining("calls default/b (")]);
  });

  it("takes the only Service without callers for the one that users call", () => {
    expect(assumed([...app("web", env("URL", "http://a")), ...app("a")], /no other Service/)).toEqual([]);
  });

  it.each([
    ["DB_HOST", env("DB_HOST", "orders.example.com")],
    ["STORE", env("STORE", "postgres://admin:hunter2@orders.example.com/shop")],
    ["args", { args: ["--cache=orders.example.com:6379"] }],
    [
      "DATABASE_URL",
      { env: [{ name: "DATABASE_URL", valueFrom: { secretKeyRef: { name: "s", key: "k" } } }] },
    ],
  ])("names the setting %s that leads to a data store outside the manifests", (name, container) => {
    const texts = assumed(app("web", container), /data stores/);
    expect(texts).toEqual([expect.stringContaining(`: ${name} of default/web`)]);
    expect(texts[0]).toMatchSnapshot();
  });

  it.each([
    env("DB_HOST", "db"),
    env("DB_HOST", "localhost"),
    env("DB_HOST", ""),
    env("DB_URL", "sqlite:///a"),
  ])("sees no outside data store in %j", (container) => {
    expect(assumed([...app("web", container), ...app("db")], /data stores/)).toEqual([]);
  });

  it("does not take the Service of one member for an outside data store", () => {
    const member = service("db-0", "db", { selector: { "statefulset.kubernetes.io/pod-name": "db-0" } });
    const items = [...app("web", env("DB_HOST", "db-0")), workload("StatefulSet", "db", 1), member];
    expect(assumed(items, /data stores/)).toEqual([]);
  });

  it("names the imported configuration that is missing, unless it is optional", () => {
    const envFrom = [{ secretRef: { name: "sealed" } }, { configMapRef: { name: "extra", optional: true } }];
    expect(assumed(app("web", { envFrom }), /not in the input/)).toEqual([
      expect.stringMatching(/: Secret default\/sealed$/),
    ]);
    expect(
      assumed([...app("web", { envFrom }), data("Secret", "sealed", "data", {})], /not in the input/),
    ).toEqual([]);
  });

  it("names the workloads without a Service, and the Services without pods", () => {
    const items = [...app("web"), workload("Deployment", "mailer", 1), service("typo", "wbe")];
    expect(assumed(items, /without a Service|select no pods/)).toEqual([
      expect.stringMatching(/select no pods: default\/typo$/),
      expect.stringMatching(/without a Service: default\/mailer$/),
    ]);
  });

  it("names a database that loses its data with its pod, but not a cache", () => {
    const store = (name: string, image: string, volume: Plain) =>
      workload("Deployment", name, 1, {
        containers: [{ name, image }],
        volumes: [{ name: "data", ...volume }],
      });
    const items = [
      store("lost", "mongo:8", { emptyDir: {} }),
      store("kept", "mongo:8", { nfs: { server: "files", path: "/" } }),
      store("cache", "redis:7", { emptyDir: {} }),
      store("shell", "mysql-tools:8", { emptyDir: {} }),
    ];
    expect(assumed(items, /starts empty/)).toEqual([expect.stringMatching(/: default\/lost$/)]);
  });

  it("names a Deployment with several pods of a database", () => {
    const db = workload("Deployment", "db", 2, { containers: [{ name: "db", image: "postgres:17" }] });
    expect(assumed([db, workload("Deployment", "web", 2)], /any one pod/)).toEqual([
      expect.stringContaining("any one pod of default/db is enough"),
    ]);
  });

  it("says that the proxy of an Ingress is not simulated", () => {
    const spec = { defaultBackend: { service: { name: "web", port: { number: 80 } } } };
    const ingress = { apiVersion: "networking.k8s.io/v1", kind: "Ingress", metadata: { name: "web" }, spec };
    expect(assumed([...app("web"), ingress], /ingress controller/)).toHaveLength(1);
    expect(assumed(app("web"), /ingress controller/)).toEqual([]);
    // A proxy that the Ingress leads to is not its controller.
    expect(scenarioOf([...app("web", { image: "kong:3" }), ingress])).not.toContain("kind: ingress");
    expect(scenarioOf([...app("web"), ...app("edge", { image: "kong:3" }), ingress])).toContain(
      "kind: ingress",
    );
  });
});
