import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { MINUTE } from "../../../src/base/units/time.ts";
import type { ScenarioModel } from "../../../src/cluster/model/model.ts";
import { fileSource } from "../../../src/kube/read/files.ts";
import { loadScenario } from "../../../src/scenario/compile/compile.ts";
import { isOnPath } from "../../real-api-server.ts";
import { deployment, SERVICE, Workspace } from "./harness.ts";

let workspace: Workspace;
beforeAll(() => {
  workspace = new Workspace();
});
afterAll(() => workspace.remove());

function study(path: string): ScenarioModel {
  const { compiled: found, problems } = loadScenario(path, fileSource(workspace.folder));
  if (found === undefined) throw new Error(JSON.stringify(problems.list()));
  return found;
}

describe("seatrial init", () => {
  it("creates a scenario from existing manifests that validates, runs and meets its objectives", async () => {
    workspace.write("shop/k8s/web.yaml", deployment(3));
    workspace.write("shop/k8s/service.yaml", SERVICE);
    workspace.write("shop/k8s/notes.yaml", "just: notes\n");
    workspace.write("shop/k8s/broken.yaml", deployment(3).replace("replicas: 3", "replicas: three"));
    // This StatefulSet needs a default StorageClass, a PriorityClass and a node label that no manifest
    // provides. Its two pods take 200 s to start.
    workspace.write(
      "shop/k8s/db.yaml",
      `apiVersion: apps/v1
kind: StatefulSet
metadata: { name: db }
spec:
  replicas: 2
  serviceName: db
  selector: { matchLabels: { app: db } }
  template:
    metadata: { labels: { app: db } }
    spec:
      priorityClassName: important
      nodeSelector: { disk: fast, kubernetes.io/os: linux }
      containers: [{ name: db, image: "db:1", resources: { requests: { cpu: "6", memory: 1Gi } }, readinessProbe: { tcpSocket: { port: 1 }, initialDelaySeconds: 100 } }]
  volumeClaimTemplates:
    - { metadata: { name: data }, spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } } }
`,
    );
    const created = await workspace.inFolder("init", "shop/k8s", "--out", "shop");
    expect(created).toMatchObject({ code: 0 });
    expect(created.stderr).toMatch(
      /^left out: shop\/k8s\/broken\.yaml:6:13: spec\.replicas: expected a whole number/m,
    );
    expect(created.stdout).toContain(": seatrial run shop/scenario.yaml");
    const { model, replications } = study("shop/scenario.yaml");
    expect([model.name, replications]).toEqual(["shop", 35]);
    expect(model.topology.centres).toHaveLength(3);
    expect(model.topology.nodes[0]?.labels).toMatchObject({ disk: "fast" });
    expect(model.traffic).toHaveLength(1);
    expect(model.warmUpUs).toBe(6 * MINUTE);
    expect(model.objects.map(({ kind }) => kind).sort()).toEqual([
      "Deployment",
      "PriorityClass",
      "Service",
      "StatefulSet",
      "StorageClass",
    ]);
    const run = await workspace.inFolder(
      "run",
      "shop/scenario.yaml",
      "--replications=3",
      "--no-challenge",
      "--json",
      "--quiet",
      "--out",
      "shop/results",
    );
    expect(run.code).toBe(0);
    const { summary } = JSON.parse(run.stdout) as { summary: { metric: string; of: string; mean: number }[] };
    expect(summary.find(({ metric }) => metric === "podsPendingMax")?.mean).toBeLessThan(3);
  });

  it("never overwrites a file", async () => {
    workspace.write("mine/scenario.yaml", "mine\n");
    const { code, stderr } = await workspace.inFolder("init", "shop", "--out", "mine");
    expect(code).toBe(2);
    expect(stderr).toContain("mine/scenario.yaml: ");
    expect(stderr).toMatchSnapshot();
    expect(workspace.read("mine/scenario.yaml")).toBe("mine\n");
  });

  it.skipIf(!isOnPath("helm"))(
    "refers to a chart with its values, which passes each failure with a pod in each zone and fails with one pod",
    async () => {
      const spread = `      topologySpreadConstraints: [{ maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: DoNotSchedule, labelSelector: { matchLabels: { app: web } } }]\n`;
      const template = deployment(0)
        .replace("replicas: 0", "replicas: {{ .Values.replicas }}")
        .replace(/^(?= {6}containers:)/m, spread);
      workspace.write("chart/Chart.yaml", "apiVersion: v2\nname: web\nversion: 1.0.0\n");
      workspace.write("chart/values.yaml", "replicas: 1\n");
      workspace.write(
        "chart/templates/web.yaml",
        `# {{ required "token" .Values.token }}\n${template}---\n${SERVICE}`,
      );
      workspace.write("three.yaml", "replicas: 3\n");
      const screenOf = async (out: string, ...options: string[]) => {
        expect(await workspace.inFolder("init", "chart", "--out", out, ...options)).toMatchObject({
          code: 0,
        });
        const trial = ["--each-failure", "--replications=1", "--workers=0", "--out", `${out}/results`];
        return (await workspace.inFolder("run", `${out}/scenario.yaml`, ...trial)).stdout;
      };
      expect(await screenOf("sound", "--values", "three.yaml", "--set", "token=hunter2")).toMatch(
        /^PASS .*unchanged placeholder: objective/s,
      );
      expect(workspace.read("sound/scenario.yaml")).toMatch(
        /values: \["..\/three.yaml"\]\n +set:\n +token: credential-left-out-by-seatrial\n/,
      );
      expect(await screenOf("flawed")).toMatch(/^FAIL /);
      expect(workspace.read("flawed/scenario.yaml")).toContain(" token: seatrial-placeholder\n");
      workspace.write("chart/values-production.yaml", "replicas: 3\n");
      await workspace.inFolder("init", "chart", "--set", "token=hunter2", "--out", "found");
      expect(workspace.read("found/scenario.yaml")).toMatch(
        /values: \["..\/chart\/values-production.yaml"\]\n +set:\n +token: credential-left-out/,
      );
    },
  );

  it.skipIf(!isOnPath("helm"))(
    "gives --set to the chart that the others of a repository belong to",
    async () => {
      const dependencies = 'dependencies: [{ name: db, version: 1.0.0, repository: "file://../db" }]\n';
      workspace.write("nested/db/Chart.yaml", "apiVersion: v2\nname: db\nversion: 1.0.0\n");
      workspace.write("nested/web/Chart.yaml", `apiVersion: v2\nname: web\nversion: 1.0.0\n${dependencies}`);
      workspace.write("nested/web/values-production.yaml", "size: 1\n");
      workspace.write("nested/web/templates/web.yaml", `${deployment(2)}---\n${SERVICE}`);
      await workspace.inFolder("init", "nested", "--set", "size=3", "--out", "of-nested");
      expect(workspace.read("of-nested/scenario.yaml")).toMatch(
        /values-production.yaml"\]\n +set:\n +size: 3\n/,
      );
    },
  );

  it("reads standard input together with files", async () => {
    workspace.write("all.yaml", `${SERVICE}---\n${deployment(2)}`);
    workspace.write("more.yaml", "kind: Namespace\napiVersion: v1\nmetadata: { name: more }\n");
    const { stderr } = await workspace.runPrinted("seatrial init - more.yaml --out piped < all.yaml");
    expect(stderr).toBe("");
    expect(study("piped/scenario.yaml").model.objects.map(({ kind }) => kind)).toEqual([
      "Service",
      "Deployment",
      "Namespace",
    ]);
  });

  it("keeps the nodes of a snapshot", async () => {
    const node = (name: string, zone: string): string =>
      `apiVersion: v1\nkind: Node\nmetadata: { name: ${name}, uid: ${name}, labels: { topology.kubernetes.io/zone: ${zone}, topology.kubernetes.io/region: eu } }\nstatus: { allocatable: { cpu: "4", memory: 8Gi, pods: "110" } }\n---\n`;
    workspace.write("cluster.yaml", node("a1", "a") + node("b1", "b") + deployment(2));
    expect(await workspace.inProcess("init", "cluster.yaml", "--out", "snapshot")).toMatchObject({ code: 0 });
    expect(workspace.list("snapshot/manifests")).toEqual(["deployments.yaml", "nodes.yaml"]);
    expect(study("snapshot/scenario.yaml").model.topology.nodes.map(({ name }) => name)).toEqual([
      "a1",
      "b1",
    ]);
  });

  it("writes a study whose results count its placeholders, and nothing if a site is invalid", async () => {
    workspace.write("sites/t.csv", "name,replicas,cpu,memory,calls\nweb,6,1,1Gi,api\napi,6,1,1Gi,\n");
    const init = (sites: string) =>
      workspace.inProcess("init", "sites/t.csv", "--sites", sites, "--out", "sites");
    expect(await init("a,b")).toMatchObject({ code: 2 });
    expect(workspace.list("sites")).toEqual(["t.csv"]);
    expect(await init("city=a,b,c")).toMatchObject({ code: 0 });
    const short = ["--horizon", "8m", "--no-challenge", "--out"];
    const run = await workspace.inProcess(
      "run",
      "sites/scenario.yaml",
      "--replications=1",
      ...short,
      "sites/run",
    );
    expect(run.stdout).toMatch(/^MET .*\b14 unchanged placeholders/s);
    // One failure is enough for a comparison of the layouts.
    const layouts = ["scenario", "etcd-2-1-0"].map((name) =>
      workspace.write(
        `sites/short-${name}.yaml`,
        `apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: ${name} }
spec:
  extends: ${name}.yaml
  failures: [{ $patch: replace }, { name: lost, kind: power, scope: { centre: c }, at: 5m }]
`,
      ),
    );
    const both = await workspace.inProcess("compare", ...layouts, ...short, "sites/both");
    expect(both.stdout).toContain("14 unchanged placeholders");
  });

  it("creates a sample shop if there are no manifests", async () => {
    const empty = new Workspace();
    const { code } = await empty.inFolder("init");
    expect([code, empty.list()]).toEqual([0, ["manifests", "scenario.yaml"]]);
    expect(empty.read("scenario.yaml")).toContain("defaultTraffic:");
    empty.remove();
  });
});
