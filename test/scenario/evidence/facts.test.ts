/** What the manifests show about the path of a request is simulated, unless the scenario says something else. */

import { describe, expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import { unconditional } from "../../../src/base/assumption.ts";
import type { ScenarioModel } from "../../../src/cluster/model/model.ts";
import { simulate } from "../../../src/cluster/simulate.ts";
import { diagnose } from "../../../src/outages/diagnosis/diagnose.ts";
import { app, company } from "../../outages/company.ts";
import { dependenciesIn } from "../../simplifications/evidence.ts";
import { configMap, ingress, pod } from "./objects.ts";

const NGINX = "registry.k8s.io/ingress-nginx/controller:v1.12.1";
const IN_A = { nodeSelector: { "topology.kubernetes.io/zone": "a" } };
const accepting = (accepts: string) => ({ assumptions: [{ accepts, text: "it was checked" }] });
const users = (...services: string[]) => ({
  defaultTraffic: undefined,
  traffic: services.map((name) => ({ service: `default/${name}`, from: { city: "30/s" } })),
});
const lose = (scope: object) => ({ failures: [{ kind: "power", scope, at: "3m" }] });
const runOf = ({ model, policies }: ScenarioModel) => simulate(model, present(policies[0], "a policy"), 0);
const availabilityOf = (compiled: ScenarioModel, name: string) =>
  runOf(compiled).metrics.find(
    ({ metric, of }) => metric === "availability" && of === `service/default/${name}`,
  )?.value;
const fieldsOf = ({ assumptions }: ScenarioModel) => unconditional(assumptions).map(({ field }) => field);

describe("an ingress controller", () => {
  const controller = (name: string, image: string, args: string[] = []) =>
    app(name, 1, { pod: { ...IN_A, containers: [{ name: "main", image, args }] } });
  const shop = (more: object[], spec = {}, workload: object = users("web")) =>
    company(1, [...app("web", 3), ...more], { controlPlane: { managed: true }, ...spec }, workload);
  const chainOf = ({ model }: ScenarioModel) =>
    model.network.entryPoints?.map((one) => (one.kind === "ingress" ? one.service : one.kind));
  const ROUTED = [...controller("nginx", NGINX), ingress("shop.example", "web", "nginx")];

  it("is on the path of the users of its routes, and of no others", () => {
    const compiled = shop([...ROUTED, ...app("api", 3)], lose({ centre: "a" }), users("web", "api"));
    expect(availabilityOf(compiled, "web")).toBeLessThan(0.3);
    expect(availabilityOf(compiled, "api")).toBeGreaterThan(0.9);
    expect(fieldsOf(compiled)).toContain("network.entryPoints");
  });

  it("leaves it to entryFailover to move the users of a lost centre", () => {
    const availability = (entryFailover: string) =>
      present(
        availabilityOf(shop(ROUTED, { ...lose({ centre: "c" }), network: { entryFailover } }), "web"),
        "a value",
      );
    // A third of the users waits three minutes longer, in nine minutes.
    expect(availability("1m") - availability("4m")).toBeCloseTo(1 / 9, 2);
  });

  it("follows the entry points that the scenario lists", () => {
    expect(chainOf(shop(ROUTED, { network: { entryPoints: [{ name: "ingress", kind: "dns" }] } }))).toEqual([
      "dns",
      "nginx",
    ]);
  });

  it("is chosen among several by the class of the routes", () => {
    const others = [
      ...controller("traefik", "traefik:3"),
      ...controller("inner", NGINX, ["--ingress-class=inner"]),
    ];
    expect(chainOf(shop([...ROUTED, ...others]))).toEqual(["nginx"]);
  });

  it.each<[string, ScenarioModel]>([
    [
      "the class is of another product",
      shop([...controller("nginx", NGINX), ingress("shop.example", "web", "istio")]),
    ],
    ["two could serve the route", shop([...ROUTED, ...controller("other", NGINX)])],
    [
      "the clients are in the cluster",
      shop(
        ROUTED,
        {},
        {
          defaultTraffic: undefined,
          traffic: [{ service: "default/web", from: { a: "1/s" }, inCluster: true }],
        },
      ),
    ],
    ["the scenario accepts that", shop(ROUTED, accepting("lostAddOn"))],
  ])("is left out if %s", (_, compiled) => {
    expect(chainOf(compiled)).toBeUndefined();
  });

  const neededIn = (compiled: ScenarioModel) =>
    dependenciesIn(compiled).map(({ users, needs }) => [users, "workloads" in needs && needs.workloads]);
  const TWO_CLASSES = [
    ...ROUTED,
    ...app("admin", 3),
    ...app("traefik", 3, { pod: pod("rancher/mirrored-library-traefik:3") }),
    ingress("admin.example", "admin", "traefik"),
  ];

  it("serves only the Services of its own class", () => {
    const compiled = shop(TWO_CLASSES, lose({ centre: "a" }), users("web", "admin"));
    expect([chainOf(compiled), neededIn(compiled)]).toEqual([["nginx", "traefik"], []]);
    expect(availabilityOf(compiled, "web")).toBeLessThan(0.3);
    expect(availabilityOf(compiled, "admin")).toBeGreaterThan(0.9);
  });

  it("is a doubt for the routes of its class if the scenario lists another", () => {
    const network = {
      entryPoints: [{ name: "edge", kind: "ingress", workload: "deployment/default/traefik" }],
    };
    expect(neededIn(shop(TWO_CLASSES, { network }))).toEqual([
      [["deployment/default/web"], ["deployment/default/nginx"]],
    ]);
  });

  it.each<[string, object[], object]>([
    ["its class may be the controller's", [ingress("shop.example", "web", "public")], {}],
    [
      "it also has a route of the provider",
      [ingress("admin.example", "web", "nginx"), ingress("shop.example", "web", "alb")],
      {},
    ],
  ])("is only a doubt for a Service if %s", (_, routes, spec) => {
    const named = routes.map((one, index) => ({ ...one, metadata: { name: `route-${index}` } }));
    const compiled = shop([...controller("nginx", NGINX), ...named], spec);
    expect([chainOf(compiled), neededIn(compiled).length]).toEqual([undefined, 1]);
  });

  it("does not serve an Ingress without a class on GKE", () => {
    const compiled = shop([...controller("nginx", NGINX), ingress("shop.example", "web")], {
      provider: "gke",
    });
    expect([chainOf(compiled), neededIn(compiled)]).toEqual([undefined, []]);
  });

  it("is only a doubt if the scenario would be refused with it", () => {
    const [workload, service] = app("web", 3) as [object, { spec: object }];
    const otherPort = { ...service, spec: { ...service.spec, ports: [{ port: 81 }] } };
    const compiled = company(1, [workload, otherPort, ...ROUTED], {}, users("web"));
    expect(chainOf(compiled)).toBeUndefined();
    expect(dependenciesIn(compiled)).toMatchObject([{ name: "lostAddOn" }]);
  });
});

describe("a named targetPort that no container declares", () => {
  const shop = (ports: object[], spec = {}) =>
    company(1, app("web", 2, { service: { ports }, pod: pod("web") }), spec, users("web"));
  const WRONG = { name: "http", port: 80, targetPort: "http" };

  it("leaves the Service without endpoints", () => {
    const compiled = shop([WRONG]);
    expect(availabilityOf(compiled, "web")).toBe(0);
    expect(runOf(compiled).causes?.at(-1)).toMatchObject({ kind: "unreachablePort", detail: "http" });
    expect(fieldsOf(compiled)).toContain("assumptions[].accepts: wrongPort");
  });

  it("does not if the Service has another port, or if the scenario accepts that", () => {
    expect(availabilityOf(shop([WRONG, { name: "api", port: 81 }]), "web")).toBe(1);
    expect(availabilityOf(shop([WRONG], accepting("wrongPort")), "web")).toBe(1);
  });
});

describe("kubeadm's controlPlaneEndpoint", () => {
  const cluster = (address: string, apiServer = {}, spec = {}) =>
    company(
      2,
      [
        ...app("web", 6),
        configMap("kubeadm-config", { ClusterConfiguration: `controlPlaneEndpoint: ${address}:6443` }),
      ],
      {
        controlPlane: { nodes: ["a-w-0", "b-w-0", "c-w-0"], apiServer },
        ...lose({ node: "b-w-0" }),
        ...spec,
      },
      users("web"),
    );
  const clientsOf = ({ model }: ScenarioModel) => model.controlPlane.apiServers.clients;

  it("cuts the workers off from the API if it is the address of the lost node", () => {
    const run = runOf(cluster("b-w-0"));
    const lasting = present(
      run.causes?.find(({ ongoing }) => ongoing),
      "requests keep failing",
    );
    expect(diagnose(run, lasting).chain).toEqual([{ kind: "lostApiEndpoint", node: "b-w-0" }]);
  });

  it("does not if it is that of another node", () => {
    const compiled = cluster("c-w-0");
    expect([clientsOf(compiled), runOf(compiled).causes?.some(({ ongoing }) => ongoing)]).toEqual([2, false]);
    expect(fieldsOf(compiled)).toContain("controlPlane.apiServer.clients");
  });

  it.each<[string, ScenarioModel]>([
    ["it is no node", cluster("api.example")],
    ["the scenario states the clients", cluster("b-w-0", { clients: "all" })],
    ["the scenario accepts that", cluster("b-w-0", {}, accepting("singleNode"))],
  ])("has no effect if %s", (_, compiled) => {
    expect(clientsOf(compiled)).toBe("all");
  });

  it("must be a control plane node if the scenario states it", () => {
    expect(() => cluster("b-w-0", { clients: { node: "b-w-1" } })).toThrow(/a node of controlPlane.nodes/);
  });
});
