/** Which Services users call, as a compiled scenario and the objectives of `init` have it. */
import { describe, expect, it } from "vitest";
import { present } from "../../src/base/assert.ts";
import { NO_FILES, withTexts } from "../../src/kube/read/texts.ts";
import { loadScenario } from "../../src/scenario/compile/compile.ts";
import { hasAssumedObjectives } from "../../src/scenario/init/parts/objectives.ts";
import { edited, init, service, workload } from "./init/fixtures.ts";

interface Options {
  readonly image?: string;
  readonly calls?: string;
  readonly replicas?: number;
  readonly service?: Record<string, unknown>;
  readonly importance?: string;
}

function app(
  name: string,
  { image = `${name}:1`, calls, replicas = 1, importance, ...options }: Options = {},
) {
  const env = calls === undefined ? [] : [{ name: "BACKEND_URL", value: `http://${calls}:80` }];
  const annotations = importance === undefined ? {} : { "seatrial.dev/importance": importance };
  return [
    workload("Deployment", name, replicas, { containers: [{ name: "main", image, env }] }),
    { ...service(name, name, options.service), metadata: { name, annotations } },
  ];
}

function database(name: string, image = "postgres:18") {
  const volumeMounts = [{ name: "data", mountPath: "/var/lib/postgresql" }];
  const claim = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
  return [
    workload("StatefulSet", name, 1, {
      containers: [{ name: "main", image, volumeMounts }],
      volumes: [{ name: "data", persistentVolumeClaim: { claimName: name } }],
    }),
    manifest("v1", "PersistentVolumeClaim", name, claim),
    service(name, name),
  ];
}

function manifest(apiVersion: string, kind: string, name: string, spec: object) {
  return { apiVersion, kind, metadata: { name }, spec };
}

type RouteTo = (name: string, host: string, prefix: string) => Record<string, unknown>;

const PRODUCT_ROUTES: Readonly<Record<string, RouteTo>> = {
  IngressRoute: (name, host, prefix) =>
    manifest("traefik.io/v1alpha1", "IngressRoute", name, {
      routes: [{ match: `Host(\`${host}\`) && PathPrefix(\`${prefix}\`)`, services: [{ name, port: 80 }] }],
    }),
  HTTPProxy: (name, fqdn, prefix) =>
    manifest("projectcontour.io/v1", "HTTPProxy", name, {
      virtualhost: { fqdn },
      routes: [{ conditions: [{ prefix }], services: [{ name, port: 80 }] }],
    }),
  VirtualService: (name, host, prefix) =>
    manifest("networking.istio.io/v1", "VirtualService", name, {
      hosts: [host],
      gateways: ["main"],
      http: [{ match: [{ uri: { prefix } }], route: [{ destination: { host: name } }] }],
    }),
};

function ingress(name: string, path = "/", hosts = [`${name}.shop.example`]) {
  const paths = [{ path, pathType: "Prefix", backend: { service: { name, port: { number: 80 } } } }];
  return manifest("networking.k8s.io/v1", "Ingress", name, {
    rules: hosts.map((host) => ({ host, http: { paths } })),
  });
}

function route(name: string) {
  return manifest("route.openshift.io/v1", "Route", name, { to: { kind: "Service", name } });
}

function virtualService(name: string, gateways: readonly string[]) {
  const http = [{ route: [{ destination: { host: name } }] }];
  return manifest("networking.istio.io/v1", "VirtualService", name, { hosts: [name], gateways, http });
}

type Objects = Parameters<typeof init>[0];

function open(files: ReturnType<typeof init>) {
  const { compiled, scenario, objectives } = loadScenario("scenario.yaml", withTexts(NO_FILES, "", files));
  return {
    roles: present(compiled?.serviceRoles, "the scenario is valid"),
    spec: present(scenario, "the scenario is valid").scenario.spec,
    objectives: objectives.map(({ metric, of }) => `${metric} ${of}`),
  };
}

const SUBJECT = "service/default/";
const BALANCED = { service: { type: "LoadBalancer" } };
const CONTROLLER = app("ingress-nginx-controller", {
  image: "registry.k8s.io/ingress-nginx/controller:v1.13.0",
  ...BALANCED,
});

describe("the Services that users call", () => {
  it.each<[string, Objects, string[]]>([
    ["are behind an Ingress", [...app("web"), ingress("web")], ["web"]],
    ["are behind an OpenShift Route", [...app("web"), route("web")], ["web"]],
    ["are behind a load balancer", app("web", BALANCED), ["web"]],
    ["have external addresses", app("web", { service: { externalIPs: ["192.0.2.1"] } }), ["web"]],
    [
      "are behind a gateway of a mesh, and not only routed within it",
      [...app("web"), virtualService("web", ["public"]), virtualService("sync", ["mesh"])],
      ["web"],
    ],
    [
      "are behind a tunnel, unless they are dashboards",
      [
        ...app("web"),
        ...app("grafana"),
        ...["web", "grafana"].flatMap((calls) =>
          app(`to-${calls}`, { image: "cloudflare/cloudflared:2026.1.0", calls }).slice(0, 1),
        ),
      ],
      ["web"],
    ],
    ["include no dashboard", [...app("web", BALANCED), ...app("grafana"), ingress("grafana")], ["web"]],
    [
      "include a proxy whose routes the input lacks",
      [...app("web", BALANCED), ...CONTROLLER],
      ["ingress-nginx-controller", "web"],
    ],
    ["include no ingress controller", [...app("web"), ingress("web"), ...CONTROLLER], ["web"]],
    [
      "include none that needs a login to the cluster",
      [
        ...app("web", BALANCED),
        ...app("files", { image: "quay.io/openshift/origin-oauth-proxy" }),
        route("files"),
      ],
      ["web"],
    ],
    [
      "follow the annotations",
      [
        ...app("web", BALANCED),
        ...app("debug", { ...BALANCED, importance: "auxiliary" }),
        ...app("pay", { importance: "critical" }),
      ],
      ["pay", "web"],
    ],
    [
      "are those that nothing calls, if none is exposed",
      [...app("web", { calls: "api" }), ...app("api"), ...app("mailpit"), ...database("db")],
      ["web", "sync"],
    ],
    [
      "start with a whole host, then with a store, then with the most pods",
      [
        ...[app("a"), app("b"), app("c", { replicas: 2 }), app("d", { calls: "db" }), database("db")].flat(),
        ...[ingress("a", "/help"), ingress("b"), ingress("c"), ingress("d")],
      ],
      ["d", "c", "b", "a"],
    ],
    ...Object.entries(PRODUCT_ROUTES).map(
      ([kind, routeTo]): [string, Record<string, unknown>[], string[]] => [
        `are ordered by the hosts and paths of each ${kind}`,
        [
          ...["a", "b", "c"].flatMap((name) => app(name)),
          routeTo("a", "a.vpn.shop.example", "/"),
          routeTo("b", "shop.example", "/help"),
          routeTo("c", "shop.example", "/"),
        ],
        ["c", "b", "a"],
      ],
    ),
    [
      "count the pods that their requests need",
      [
        ...[app("a", { replicas: 2 }), app("b", { calls: "c" }), app("c", { replicas: 2 })].flat(),
        ingress("a"),
        ingress("b"),
      ],
      ["b", "a"],
    ],
  ])("%s", (_title, objects, names) => {
    const { roles, objectives } = open(init([...app("sync"), ...objects]));
    const subjects = names.map((name) => SUBJECT + name);
    expect(roles.entry).toEqual(subjects);
    expect(objectives.filter((text) => text.startsWith("rto"))).toEqual(subjects.map((of) => `rto ${of}`));
  });

  it.each<[string, Record<string, string[]>]>([
    ["a domain itself", { z: ["shop.example"], a: ["repo.shop.example"] }],
    ["www", { z: ["www.shop.example"], a: ["repo.shop.example"] }],
    ["a domain below co.uk", { z: ["shop.co.uk"], a: ["repo.shop.co.uk"] }],
    ["a domain below gov.bc.ca", { z: ["roads.gov.bc.ca"], a: ["maps.roads.gov.bc.ca"] }],
    ["the domain with the most hosts", { z: ["shop.example"], y: ["a.example"], a: ["repo.shop.example"] }],
    ["a host that is not for operators", { z: ["id.test.example"], a: ["metrics.eu.test.example"] }],
    ["a Service that is named for users", { z: ["id.shop.example"], "a-admin": ["shop.example"] }],
    ["a site that also has a host for operators", { z: ["shop.example", "admin.shop.example"], a: [""] }],
  ])("start with %s", (_title, hostsByName) => {
    const objects = Object.entries(hostsByName).flatMap(([name, hosts]) => [
      ...app(name),
      ingress(name, "/", hosts),
    ]);
    expect(open(init(objects)).roles.entry).toEqual(Object.keys(hostsByName).map((name) => SUBJECT + name));
  });

  it("decide which node is lost", () => {
    const { failures } = open(init([...database("db"), ...app("api"), ...app("web"), ingress("web")])).spec;
    expect(failures?.find(({ name }) => name === "node-lost")?.scope).toEqual({
      nodeOf: "deployment/default/web",
    });
  });

  it("are those of a store, if the input has nothing else", () => {
    expect(open(init(database("db"))).roles.entry).toEqual([`${SUBJECT}db`]);
  });
});

describe("a shop", () => {
  const files = init([
    ...[app("web", { calls: "api" }), app("api", { calls: "db" }), database("db")].flat(),
    ...[app("sync"), app("grafana"), app("cache", { image: "redis:8" }), CONTROLLER].flat(),
    ingress("web"),
  ]);

  it("gets objectives for its entry Service and its database, but not for its cache", () => {
    expect(open(files).objectives).toEqual([`rto ${SUBJECT}web`, "rpo statefulset/default/db"]);
  });

  it("has internal Services that are needed, auxiliary or neither", () => {
    const roles = open(files).roles.internal.map(({ of, neededBy, isAuxiliary }) => [
      of.slice(SUBJECT.length),
      isAuxiliary ? "auxiliary" : neededBy[0],
    ]);
    expect(Object.fromEntries(roles)).toEqual({
      api: `${SUBJECT}web`,
      db: `${SUBJECT}web`,
      "ingress-nginx-controller": `${SUBJECT}web`,
      grafana: "auxiliary",
      sync: undefined,
      cache: undefined,
    });
  });

  it("does not count a Service as internal if the user gives it traffic", () => {
    const listed =
      "    traffic: [{ service: sync, inCluster: true, from: { zone-a: 1/s } }]\n    defaultTraffic:";
    const { internal } = open(edited(files, "scenario.yaml", "    defaultTraffic:", listed)).roles;
    expect(internal.map(({ of }) => of)).not.toContain(`${SUBJECT}sync`);
  });

  it.each([
    ["atMost: 2m", "atMost: 2m", true],
    ["atMost: 2m", "atMost: 3m", false],
    ["atMost: 0s", "atMost: 5s", false],
  ])("has assumed objectives after %s became %s: %s", (written, replacement, isAssumed) => {
    const { spec } = open(edited(files, "scenario.yaml", written, replacement));
    expect(hasAssumedObjectives(spec)).toBe(isAssumed);
  });
});

it("a database gets an RPO objective although the Service of its replicas is auxiliary", () => {
  const cluster = manifest("postgresql.cnpg.io/v1", "Cluster", "pg", {
    instances: 3,
    storage: { size: "1Gi" },
  });
  const { roles, objectives } = open(init([...app("web", { calls: "pg-rw" }), cluster]));
  expect(roles.internal).toContainEqual(
    expect.objectContaining({ of: `${SUBJECT}pg-ro`, isAuxiliary: true }),
  );
  expect(objectives).toEqual([`rto ${SUBJECT}web`, "rpo statefulset/default/pg"]);
});

it("an input without a Service gets a bound on the time without pods, except for auxiliary workers", () => {
  const workers = [app("mailer", { replicas: 3 }), app("db-backup")].flatMap((objects) =>
    objects.slice(0, 1),
  );
  const { spec, roles } = open(init(workers));
  expect(spec.objectives).toMatchObject([
    { metric: "timeWithoutPods", of: "*", except: ["deployment/default/db-backup"] },
  ]);
  expect(roles.auxiliaryWorkers).toEqual(["deployment/default/db-backup"]);
  expect(hasAssumedObjectives(spec)).toBe(true);
});

it.each([
  ["pg-rw", "pg-rw"],
  ["pg-ro", "pg-ro"],
  ["elsewhere", "pg-rw"],
])("beside workers that call %s, the Service that stands in for a database is %s", (calls, expected) => {
  const cluster = manifest("postgresql.cnpg.io/v1", "Cluster", "pg", {
    instances: 3,
    storage: { size: "1Gi" },
  });
  const { roles } = open(init([...app("importer", { calls }).slice(0, 1), cluster]));
  expect(roles.entry).toEqual([`${SUBJECT}${expected}`]);
});

it.each([
  ["no role", undefined, undefined],
  ["a role that only reads", { resources: ["pods"], verbs: ["get", "watch"] }, undefined],
  ["a role for leader election", { resources: ["leases"], verbs: ["watch", "update"] }, undefined],
  ["a role that watches and writes", { resources: ["orders"], verbs: ["watch", "update"] }, true],
])("order-controller with a ServiceAccount and %s is auxiliary: %s", (_, rule, isAuxiliary) => {
  const name = "order-controller";
  const apiVersion = "rbac.authorization.k8s.io/v1";
  const containers = [{ name: "main", image: "orders:1" }];
  const roleRef = { apiGroup: "rbac.authorization.k8s.io", kind: "Role", name };
  const rbac = [
    { apiVersion, kind: "Role", metadata: { name }, rules: [{ apiGroups: ["*"], ...rule }] },
    {
      apiVersion,
      kind: "RoleBinding",
      metadata: { name },
      roleRef,
      subjects: [{ kind: "ServiceAccount", name }],
    },
  ];
  const controller = workload("Deployment", name, 1, { containers, serviceAccountName: name });
  const { roles } = open(
    init([...app("web", BALANCED), controller, service(name, name), ...(rule ? rbac : [])]),
  );
  expect(roles.internal.map((internal) => internal.isAuxiliary)).toEqual([isAuxiliary]);
});

it("an operator with a ServiceAccount is auxiliary without its roles", () => {
  const name = "tenant-operator";
  const containers = [{ name: "main", image: "tenants:1" }];
  const operator = workload("Deployment", name, 1, { containers, serviceAccountName: name });
  const { roles } = open(init([...app("web", BALANCED), operator, service(name, name)]));
  expect(roles.internal).toMatchObject([{ isAuxiliary: true }]);
});

it("a worker is auxiliary if it makes backups or is annotated so", () => {
  const annotated = workload("Deployment", "report", 1);
  const annotations = { "seatrial.dev/importance": "auxiliary" };
  const workers = [app("mailer"), app("db-backup")].flatMap((objects) => objects.slice(0, 1));
  const { roles } = open(
    init([...app("web"), ...workers, { ...annotated, metadata: { name: "report", annotations } }]),
  );
  expect(roles.auxiliaryWorkers).toEqual(["deployment/default/db-backup", "deployment/default/report"]);
});
