import { chmodSync } from "node:fs";
import { delimiter, join } from "node:path";
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { hasApiServer, START_TIMEOUT_MS, startApiServer } from "../../real-api-server.ts";
import { node, pod, service, workload } from "../../scenario/init/fixtures.ts";
import { Workspace } from "./harness.ts";

describe.skipIf(!hasApiServer)("seatrial snapshot with a real API server", () => {
  let server: Awaited<ReturnType<typeof startApiServer>>;
  let workspace: Workspace;
  const snapshot = (...args: string[]) =>
    workspace.inFolder("snapshot", "--kubeconfig", server.kubeconfig, ...args);
  const kindsIn = (file: string): string[] =>
    JSON.parse(workspace.read(file)).items.map(({ kind }: { kind: string }) => kind);

  beforeAll(async () => {
    workspace = new Workspace();
    server = await startApiServer({ disabledAdmission: ["ServiceAccount"] });
    const secret = {
      apiVersion: "v1",
      kind: "Secret",
      metadata: { name: "key" },
      stringData: { key: "value" },
    };
    const items = [
      node("a1", "a"),
      node("b1", "b"),
      workload("Deployment", "web", 1),
      service("web", "web"),
      pod("alone", "alone", "a1"),
      secret,
    ];
    const created = await server.kubectl(
      ["create", "--validate=false", "-f", "-"],
      JSON.stringify({ apiVersion: "v1", kind: "List", items }),
    );
    expect(created.code, created.stderr).toBe(0);
    const create = (object: object) => server.kubectl(["create", "-f", "-"], JSON.stringify(object));
    const openAPIV3Schema = { type: "object", "x-kubernetes-preserve-unknown-fields": true };
    await create({
      apiVersion: "apiextensions.k8s.io/v1",
      kind: "CustomResourceDefinition",
      metadata: { name: "rabbitmqclusters.rabbitmq.com" },
      spec: {
        group: "rabbitmq.com",
        scope: "Namespaced",
        names: { kind: "RabbitmqCluster", plural: "rabbitmqclusters" },
        versions: [{ name: "v1beta1", served: true, storage: true, schema: { openAPIV3Schema } }],
      },
    });
    await server.kubectl(["wait", "--for=condition=Established", "crd/rabbitmqclusters.rabbitmq.com"]);
    await create({
      apiVersion: "rabbitmq.com/v1beta1",
      kind: "RabbitmqCluster",
      metadata: { name: "mq" },
      spec: { replicas: 3, rabbitmq: { additionalConfig: "default_pass = hunter2" } },
    });
  }, START_TIMEOUT_MS);
  afterAll(async () => {
    workspace.remove();
    await server.stop();
  });

  it("saves every modelled kind but no credentials, is silent about absent definitions, and feeds init", async () => {
    const { code, stdout, stderr } = await snapshot();
    expect([code, stdout], stderr).toEqual([
      0,
      expect.stringContaining("(2 nodes, 1 pod); next: seatrial init cluster.json"),
    ]);
    expect(stderr).not.toMatch(
      /httproutes|kafkas|ingresses|networkpolicies|csistoragecapacities|priorityclasses/,
    );
    expect(kindsIn("cluster.json")).toEqual(
      expect.arrayContaining(["Node", "Deployment", "Service", "Pod", "PriorityClass", "RabbitmqCluster"]),
    );
    expect(kindsIn("cluster.json")).not.toContain("Secret");
    expect(workspace.read("cluster.json")).not.toContain("hunter2");
    expect(await workspace.inFolder("init", "cluster.json", "--out", "mine", "--strict")).toMatchObject({
      code: 0,
    });
    expect((await snapshot()).stderr).toContain("cluster.json: already exists");
  }, 180_000);

  it("skips and names the kinds that the user may not list", async () => {
    await server.kubectl(["create", "role", "pods", "--verb=list", "--resource=pods"]);
    await server.kubectl(["create", "rolebinding", "pods", "--role=pods", "--user=reader"]);
    const config = JSON.parse((await server.kubectl(["config", "view", "--raw", "-o", "json"])).stdout);
    config.users[0].user.as = "reader";
    workspace.write("reader.json", JSON.stringify(config));
    // Each kind costs a process of kubectl, so this wrapper offers only three.
    const wrapper = `#!/bin/sh
case "$*" in *api-resources*) printf '%s\\n' pods nodes deployments.apps; exit ;; esac
PATH=\${PATH#*:} exec kubectl "$@"
`;
    chmodSync(join(workspace.folder, workspace.write("bin/kubectl", wrapper)), 0o755);
    vi.stubEnv("PATH", `${join(workspace.folder, "bin")}${delimiter}${process.env.PATH}`);
    onTestFinished(() => void vi.unstubAllEnvs());
    const { code, stderr } = await workspace.inFolder(
      "snapshot",
      "--kubeconfig",
      "reader.json",
      "-n",
      "default",
      "--out",
      "own.json",
    );
    expect([code, kindsIn("own.json")], stderr).toEqual([0, ["Pod"]]);
    expect(stderr).toMatch(/forbidden: deployments, .*nodes/);
  }, 180_000);

  it("writes nothing if kubectl fails", async () => {
    const { code, stderr } = await snapshot("--context", "other", "--out", "none.json");
    expect([code, workspace.list().filter((name) => name.startsWith("none"))]).toEqual([2, []]);
    expect(stderr).toMatch(/kubectl api-resources .* failed: .*other/);
  });
});

it("seatrial snapshot warns about a namespace without pods", async () => {
  const workspace = new Workspace();
  onTestFinished(() => {
    vi.unstubAllEnvs();
    workspace.remove();
  });
  // The API server answers with empty lists for a namespace that does not exist.
  const listOf = (...items: object[]): string => JSON.stringify({ items }, undefined, 4);
  workspace.write(
    "kubectl",
    `#!/bin/sh
[ "$1" = api-resources ] && echo nodes && echo pods && exit
[ "$2" = nodes ] && echo '${listOf(node("a1", "a"))}' && exit
echo '${listOf()}'
`,
  );
  chmodSync(join(workspace.folder, "kubectl"), 0o755);
  vi.stubEnv("PATH", `${workspace.folder}${delimiter}${process.env.PATH}`);
  const { stderr } = await workspace.inFolder("snapshot", "--namespace", "shpo");
  expect(stderr).toContain("namespace shpo");
  expect(/.*shpo.*/.exec(stderr)?.[0]).toMatchSnapshot();
});
