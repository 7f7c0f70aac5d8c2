/** The calls that are inferred from the Secrets which a workload reads. */

import { describe, expect, it } from "vitest";
import { init, service, workload } from "../init/fixtures.ts";

type Plain = Record<string, unknown>;

const app = (name: string, container: Plain = {}, pod: Plain = {}, kind = "Deployment"): Plain[] => [
  workload(kind, name, 1, { containers: [{ name: "main", image: "app:1", ...container }], ...pod }),
  service(name, name),
];
const server = (name: string, image: string, container: Plain, pod: Plain = {}): Plain[] =>
  app(name, { image, ...container }, pod, "StatefulSet");
const variable = (name: string, secret: string, key: string): Plain => ({
  name,
  valueFrom: { secretKeyRef: { name: secret, key } },
});
const reads = (secret: string, key: string, name = "SETTING"): Plain => ({
  env: [variable(name, secret, key)],
});
const imports = (name: string): Plain => ({ envFrom: [{ secretRef: { name } }] });
const mounts = (name: string, secretName: string): [container: Plain, pod: Plain] => [
  { volumeMounts: [{ name, mountPath: "/secrets" }] },
  { volumes: [{ name, secret: { secretName } }] },
];
const resource = (apiVersion: string, kind: string, spec: Plain, metadata: Plain = {}): Plain => ({
  apiVersion,
  kind,
  metadata: { name: "db", ...metadata },
  spec,
});

const scenarioOf = (items: Plain[]): string =>
  init(items).find(({ path }) => path === "scenario.yaml")?.text ?? "";
const callsOf = (...items: (Plain | Plain[])[]): string[] =>
  [...scenarioOf(items.flat()).matchAll(/from: \w+\/default\/(\S+), to: (?:default\/)?([\w/-]+)/g)].map(
    ([, from, to]) => `${from}>${to}`,
  );

const cloudNativePg = (spec: Plain = {}, metadata: Plain = {}) =>
  resource("postgresql.cnpg.io/v1", "Cluster", { instances: 2, ...spec }, metadata);
const crunchy = (spec: Plain = {}, metadata: Plain = {}) =>
  resource(
    "postgres-operator.crunchydata.com/v1beta1",
    "PostgresCluster",
    { instances: [{ replicas: 2 }], users: [{ name: "shop" }], ...spec },
    metadata,
  );
const MARIADB = resource("k8s.mariadb.com/v1alpha1", "MariaDB", {});
const MARIADB_USER = resource("k8s.mariadb.com/v1alpha1", "User", {
  mariaDbRef: { name: "db" },
  passwordSecretKeyRef: { name: "passwords", key: "shop" },
});
const KAFKA = resource("kafka.strimzi.io/v1beta2", "Kafka", {
  kafka: { replicas: 3 },
  zookeeper: { replicas: 3 },
});
const KAFKA_USER = resource(
  "kafka.strimzi.io/v1beta2",
  "KafkaUser",
  {},
  { name: "shop", labels: { "strimzi.io/cluster": "db" } },
);
const RABBITMQ = resource("rabbitmq.com/v1beta1", "RabbitmqCluster", {});
const RABBITMQ_USER = resource(
  "rabbitmq.com/v1beta1",
  "User",
  { rabbitmqClusterReference: { name: "db" } },
  { name: "shop" },
);

describe("a Secret that a store's resource creates or names", () => {
  it.each<[secret: string, service: string, resources: Plain[]]>([
    ["db-app", "db-rw", [cloudNativePg()]],
    ["owner", "db-rw", [cloudNativePg({ bootstrap: { initdb: { secret: { name: "owner" } } } })]],
    ["role", "db-rw", [cloudNativePg({ managed: { roles: [{ passwordSecret: { name: "role" } }] } })]],
    ["db-pguser-shop", "db-primary", [crunchy()]],
    [
      "shop.db.credentials.postgresql.acid.zalan.do",
      "db",
      [resource("acid.zalan.do/v1", "postgresql", { numberOfInstances: 2, volume: { size: "1Gi" } })],
    ],
    ["db-root", "db", [MARIADB]],
    [
      "shop-password",
      "db-svc",
      [
        resource("mongodbcommunity.mongodb.com/v1", "MongoDBCommunity", {
          members: 3,
          users: [{ name: "shop", passwordSecretRef: { name: "shop-password" } }],
        }),
      ],
    ],
    [
      "db-custom-user-secret",
      "db-rs0",
      [resource("psmdb.percona.com/v1", "PerconaServerMongoDB", { replsets: [{ name: "rs0" }] })],
    ],
    ["db-default-user", "db", [RABBITMQ]],
    ["shop-user-credentials", "db", [RABBITMQ, RABBITMQ_USER]],
    ["db-cluster-ca-cert", "db-kafka-bootstrap", [KAFKA]],
    ["shop", "db-kafka-bootstrap", [KAFKA, KAFKA_USER]],
    [
      "db-es-elastic-user",
      "db-es-http",
      [
        resource("elasticsearch.k8s.elastic.co/v1", "Elasticsearch", {
          nodeSets: [{ name: "all", count: 3 }],
        }),
      ],
    ],
    [
      "db-admin-password",
      "db",
      [
        resource("opensearch.org/v1", "OpenSearchCluster", {
          nodePools: [{ component: "all", replicas: 3, roles: ["cluster_manager", "data"] }],
        }),
      ],
    ],
    [
      "keys",
      "minio",
      [
        resource("minio.min.io/v2", "Tenant", {
          users: [{ name: "keys" }],
          pools: [{ name: "a", servers: 4, volumesPerServer: 1 }],
        }),
      ],
    ],
    [
      "auth",
      "rfrm-db",
      [resource("databases.spotahome.com/v1", "RedisFailover", { auth: { secretPath: "auth" } })],
    ],
  ])("leads from the password in %s to %s", (secret, callee, resources) => {
    expect(callsOf(app("web", reads(secret, "password")), resources)).toContain(`web>${callee}`);
    expect(callsOf(app("web", reads("other", "password")), resources)).not.toContain(`web>${callee}`);
  });

  it("counts only with the entry that the resource names", () => {
    const callsWith = (key: string) => callsOf(app("web", reads("passwords", key)), MARIADB, MARIADB_USER);
    expect([callsWith("shop"), callsWith("smtp")]).toEqual([["web>db"], []]);
  });

  it("leads through the connection pool whose address the client reads", () => {
    const env = ["password", "pgbouncer-host"].map((key, index) =>
      variable(`DB_${index}`, "db-pguser-shop", key),
    );
    expect(callsOf(app("web", { env }), crunchy({ proxy: { pgBouncer: { replicas: 2 } } }))).toEqual([
      "web>db-pgbouncer",
      "db-pgbouncer>db-primary",
    ]);
  });

  it("leaves a client with the replica whose address it has", () => {
    const env = [variable("DB_PASSWORD", "db-app", "password"), { name: "DB_HOST", value: "db-ro" }];
    expect(callsOf(app("web", { env }), cloudNativePg())).toEqual(["web>db-ro"]);
  });

  it("is followed from another namespace, unless two stores have one of that name", () => {
    const inNamespace = (namespace: string) => cloudNativePg({}, { namespace });
    const web = app("web", imports("db-app"));
    expect(callsOf(web, inNamespace("postgres"))).toEqual(["web>postgres/db-rw"]);
    expect(callsOf(web, inNamespace("blue"), inNamespace("green"))).toEqual([]);
  });

  it("is followed under another release name of a chart", () => {
    const web = app("web", reads("prod-db-pguser-shop", "password"));
    const ofChart = crunchy({}, { labels: { "helm.sh/chart": "db-1.0.0" } });
    expect([callsOf(web, ofChart), callsOf(web, crunchy())]).toEqual([["web>db-primary"], []]);
    const withHost = app("web", reads("prod-db-pguser-shop", "host", "DB_HOST"));
    expect(scenarioOf([...withHost, ofChart])).not.toContain("DB_HOST of");
  });
});

describe("a Secret from which a store's server takes its password", () => {
  const postgres = (name = "db") =>
    server(name, "postgres:17", reads("db-auth", "password", "POSTGRES_PASSWORD"));

  it("leads to it from a variable, an import and a volume, although the input lacks the Secret", () => {
    const clients = [
      app("a", reads("db-auth", "password")),
      app("b", imports("db-auth")),
      app("c", ...mounts("db-auth", "db-auth")),
    ];
    expect(callsOf(...clients, postgres())).toEqual(["a>db", "b>db", "c>db"]);
  });

  it("can be mounted, as in Bitnami's charts", () => {
    const db = server("db", "bitnami/postgresql:17", ...mounts("postgresql-password", "db-auth"));
    expect(callsOf(app("web", reads("db-auth", "password")), db)).toEqual(["web>db"]);
  });

  it("leads only to the store whose entry the client reads", () => {
    const cache = server("cache", "redis:8", reads("db-auth", "redis", "REDIS_PASSWORD"));
    const clients = [
      app("web", reads("db-auth", "redis", "REDIS_PASSWORD")),
      app("mail", reads("db-auth", "smtp-password")),
    ];
    expect(callsOf(...clients, postgres(), cache)).toEqual(["web>cache"]);
  });

  it("leads to the primary, and to neither of two equal servers", () => {
    const web = app("web", imports("db-auth"));
    expect(callsOf(web, postgres("db-read"), postgres("db-primary"))).toEqual(["web>db-primary"]);
    expect(callsOf(web, postgres("blue"), postgres("green"))).toEqual([]);
  });

  it("leads nowhere if it has general settings, unless the client reads the store's entry", () => {
    const db = server("db", "postgres:17", imports("shop-env"));
    const search = server("search", "elasticsearch:9", imports("shop-env"));
    const callsWith = (container: Plain) => callsOf(app("web", container), db, search);
    expect(callsWith(imports("shop-env"))).toEqual([]);
    expect(callsWith(reads("shop-env", "SMTP_PASSWORD"))).toEqual([]);
    expect(callsWith(reads("shop-env", "DB_PASSWORD"))).toEqual(["web>db"]);
  });

  it("makes no caller of an exporter or an operator, and no client of whoever shares its backup keys", () => {
    const exporter = app("stats", { image: "postgres-exporter:1", ...imports("db-auth") });
    expect(callsOf(exporter, app("db-operator", imports("db-auth")), postgres())).toEqual([]);
    expect(callsOf(app("web", imports("s3-keys")), server("db", "postgres:17", imports("s3-keys")))).toEqual(
      [],
    );
  });
});

describe("settings that the input lacks", () => {
  const store = (name: string, image = "postgres:17") => server(name, image, {});
  const withAddress = (name: string, variableName: string) => app(name, reads("sealed", "url", variableName));

  it("lead to the only store of the namespace that fits the variable", () => {
    const callsWith = (name: string) =>
      callsOf(withAddress("web", name), store("main"), store("queue", "redis:8"));
    expect(["DATABASE_URL", "PGHOST", "REDIS_URL"].flatMap(callsWith)).toEqual([
      "web>main",
      "web>main",
      "web>queue",
    ]);
    expect(["MONGO_DB_URL", "DB_PASSWORD", "API_URL"].flatMap(callsWith)).toEqual([]);
    expect(scenarioOf([...withAddress("web", "DATABASE_URL"), ...store("main")])).not.toContain(
      "DATABASE_URL of",
    );
  });

  it("lead to neither of two databases, and not to that of another application", () => {
    const web = withAddress("web", "DATABASE_URL");
    expect(callsOf(web, store("blue"), store("green", "mysql:9"))).toEqual([]);
    expect(callsOf(web, app("wiki"), store("wiki-db"))).toEqual([]);
    expect(callsOf(web, store("web-db"), app("wiki"), store("wiki-db"))).toEqual(["web>web-db"]);
  });

  it("lead to a store with a known client only if that runs the same program or reads the same Secret", () => {
    const web = withAddress("web", "DATABASE_URL");
    const host = { name: "DB_HOST", value: "main" };
    const callsBeside = (container: Plain) =>
      callsOf(web, app("other", { env: [host], ...container }), store("main")).toSorted();
    expect(callsBeside({ image: "wordpress:6" })).toEqual(["other>main"]);
    expect(callsBeside({})).toEqual(["other>main", "web>main"]);
    expect(callsBeside({ image: "admin:1", ...imports("sealed") })).toEqual(["other>main", "web>main"]);
  });

  it("lead to no store in the cluster if their Secret is named after a managed service", () => {
    expect(callsOf(app("web", reads("web-rds", "url", "DATABASE_URL")), store("main"))).toEqual([]);
  });

  it("lead to the database of their application, if no other workload can be its client", () => {
    const core = app("id-core", ...mounts("config", "sealed"));
    expect(callsOf(core, app("id-front"), store("id-db"))).toEqual(["id-core>id-db"]);
    expect(callsOf(core, app("id-front", imports("front")), store("id-db"))).toEqual([]);
    expect(callsOf(core, store("id-typesense", "typesense:30"), store("main"))).toEqual([]);
  });
});

describe("the template of a Secret that the input lacks", () => {
  const URL = "postgres://{{ .user }}:hunter2@db.default.svc/shop";
  it.each([
    resource("external-secrets.io/v1", "ExternalSecret", {
      target: { name: "settings", template: { data: { URL } } },
    }),
    resource("bitnami.com/v1alpha1", "SealedSecret", { template: { data: { URL } } }, { name: "settings" }),
  ])("has its addresses in a $kind", (template) => {
    const items = [
      app("a", imports("settings")),
      app("b", reads("settings", "URL")),
      app("c", reads("settings", "KEY")),
      app("db"),
      [template],
    ];
    expect(callsOf(...items)).toEqual(["a>db", "b>db"]);
    expect(scenarioOf(items.flat())).not.toContain("hunter2");
  });
});
