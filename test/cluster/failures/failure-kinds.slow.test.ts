import { describe, expect, it } from "vitest";
import { FAILURE_KIND_NAMES, FAILURE_KINDS } from "../../../src/base/failures/failure-kinds.ts";
import type { FailureParameters } from "../../../src/base/failures/fault-injector.ts";
import type { FailureScope } from "../../../src/base/failures/targets.ts";
import { SECOND } from "../../../src/base/units/time.ts";
import { runModel, tablesOf } from "../../../src/cluster/simulate.ts";
import { incidentSentence } from "../../../src/report/incidents.ts";
import { clusterOf, compiledOf, threeCentres } from "../scenarios.ts";

const SCOPES: Readonly<Record<FailureScope, string>> = {
  node: "production-web-0",
  nodeOf: "deployment/shop/web",
  rack: "production-r1",
  centre: "production",
  site: "away",
  cluster: "main",
  controlPlane: "main",
  link: "{ from: production, to: local-dr }",
  between: "[production, local-dr]",
  etcdMember: "etcd-production-0",
  apiServer: "kube-apiserver-production-0",
  controllerManager: "production",
  scheduler: "production",
  entryPoint: "lb-production-0",
  containersOf: "deployment/shop/web",
  sandboxesOf: "deployment/shop/web",
  external: "orders",
  storageClass: "mirror",
  data: "external/orders",
  eachNode: "true",
  eachRack: "true",
  eachCentre: "true",
  eachCluster: "true",
  eachLink: "true",
  eachEtcdMember: "true",
  eachApiServer: "true",
};

const PARAMETERS: Readonly<Record<keyof FailureParameters, string>> = {
  slow: ", latency: 3",
  clock: ", back: 30s",
  provider: "",
  spot: ", notice: 20s",
  damage: "",
};

describe("the table of failure kinds", () => {
  // Damage has no repair. Its tests are in ../applications/data-damage.test.ts.
  it.each(FAILURE_KIND_NAMES.filter((kind) => kind !== "dataDamage"))(
    "injects, repairs and describes %s in each of its scopes",
    (kind) => {
      const { scopes, parameters } = FAILURE_KINDS[kind];
      const settings = parameters === undefined ? "" : PARAMETERS[parameters];
      const run = runOf(
        ...scopes.map((scope) => `kind: ${kind}, scope: { ${scope}: ${SCOPES[scope]} }${settings}`),
      );
      for (const [index, scope] of scopes.entries()) {
        const atUs = startSeconds(index) * SECOND;
        const row = [...run.failures, ...(run.unfelt ?? [])].find((one) => one.atUs === atUs);
        expect(row, scope).toMatchObject({ endedUs: atUs + 5 * SECOND });
        const sentence = incidentSentence(row === undefined ? [] : [{ ...row, kind, name: row.failure }]);
        expect(sentence, scope).toMatch(new RegExp(`^\\w.* at ${1 + index}m.*, (for|renewed after) 5.*\\.$`));
      }
    },
  );

  it("reports a crash of machines as a power failure", () => {
    expect(scenarioWith("kind: crash, scope: { rack: production-r1 }").model.failures[0]?.kind).toBe("power");
  });

  it.each([
    "{ rack: production-r1 }, { etcdMember: etcd-remote-dr-0 }",
    "{ etcdMember: etcd-remote-dr-0 }, { rack: production-r1 }",
  ])("crashes both the machines and the processes of [%s]", (scopes) => {
    const { cluster } = clusterOf(scenarioWith(`kind: crash, scope: { all: [${scopes}] }`));
    const areUp = (): boolean[] => [cluster.network.nodeOnNetwork(0), cluster.etcd.memberUp(4)];
    cluster.sim.run(72 * SECOND);
    expect(areUp()).toEqual([false, false]);
    cluster.sim.run(90 * SECOND);
    expect(areUp()).toEqual([true, true]);
  });

  it("names a failure whose scope resolved to no node", () => {
    const { failures, unfelt = [] } = runOf("name: loss, kind: power, scope: { nodeOf: pod/shop/none }");
    const sentence = incidentSentence(
      [...failures, ...unfelt].map((row) => ({ ...row, kind: "power", name: row.failure })),
    );
    expect(sentence).toMatch(/\bloss .*no node/);
    expect(sentence).toMatchSnapshot();
  });
});

/** The failures of a run are a minute apart, so that the cluster recovers between them. */
function startSeconds(index: number): number {
  return 70 + 60 * index;
}

function scenarioWith(...failures: string[]) {
  const lines = failures.map(
    (failure, index) => `    - { ${failure}, at: ${startSeconds(index)}s, for: 5s }`,
  );
  const horizon = `${startSeconds(failures.length - 1) + 20}s`;
  const text = threeCentres(lines.join("\n"), { nodes: 2, replicas: 3, horizon });
  const [scenario = "", manifests = ""] = text.split("---FILE---\n");
  const network = "  network:\n    entryPoints: [{ name: lb, kind: vrrp, in: [production, local-dr] }]\n";
  const stores = `  external: [{ name: orders, centres: [production], failover: 10s }]
  storage: [{ class: mirror, centres: [production] }]
`;
  const storageClass =
    "{ apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: { name: mirror }, provisioner: array }";
  return compiledOf(scenario + network + stores, { "web.yaml": `${manifests}\n---\n${storageClass}` });
}

function runOf(...failures: string[]) {
  const { model, policies } = scenarioWith(...failures);
  if (policies[0] === undefined) throw new Error("a scenario has a policy");
  return tablesOf(runModel(model, policies[0], 0, { checkInvariants: true }), model, 0);
}
