import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { MINUTE } from "../../../src/base/units/time.js";
import type { ScenarioModel } from "../../../src/cluster/model.js";
import { fileSource } from "../../../src/kube/read/files.js";
import { loadScenario } from "../../../src/scenario/compile/compile.js";
import { deployment, Workshop } from "./harness.js";

let workshop: Workshop;
beforeAll(() => {
  workshop = new Workshop();
});
afterAll(() => workshop.remove());

function study(path: string): ScenarioModel {
  const { study: found, problems } = loadScenario(path, fileSource(workshop.folder));
  if (found === undefined) throw new Error(JSON.stringify(problems.list()));
  return found;
}

const SERVICE =
  "kind: Service\napiVersion: v1\nmetadata: { name: web }\nspec: { selector: { app: web }, ports: [{ port: 80 }] }\n";

describe("seatrial init", () => {
  it("makes a scenario of the manifests that are there, which validates, runs and keeps its promises", async () => {
    workshop.write("shop/k8s/web.yaml", deployment(3));
    workshop.write("shop/k8s/service.yaml", SERVICE);
    workshop.write("shop/k8s/notes.yaml", "just: notes\n");
    workshop.write("shop/k8s/broken.yaml", deployment(3).replace("replicas: 3", "replicas: three"));
    // No class, no default class, a class of priority that the cluster has, a label that nodes need; 200 s to start both.
    workshop.write(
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
    const made = await workshop.seatrial("init", "shop/k8s", "--out", "shop");
    expect(made).toMatchObject({ code: 0 });
    expect(made.stderr).toMatch(
      /^left out: shop\/k8s\/broken\.yaml:6:13: spec\.replicas: expected a whole number/m,
    );
    expect(made.stdout).toContain("next: seatrial run shop/scenario.yaml");
    const { model, replications } = study("shop/scenario.yaml");
    expect([model.name, replications]).toEqual(["shop", 5]);
    expect(model.topology.centres).toHaveLength(3);
    expect(model.topology.nodes[0]?.labels).toMatchObject({ disk: "fast" });
    expect(model.traffic).toHaveLength(1);
    expect(model.warmUpUs).toBe(4 * MINUTE);
    expect(model.objects.map(({ kind }) => kind).sort()).toEqual([
      "Deployment",
      "PriorityClass",
      "Service",
      "StatefulSet",
      "StorageClass",
    ]);
    const run = await workshop.seatrial(
      "run",
      "shop/scenario.yaml",
      "--json",
      "--quiet",
      "--out",
      "shop/results",
    );
    expect(run.code).toBe(0);
    const { summary } = JSON.parse(run.stdout) as { summary: { metric: string; of: string; mean: number }[] };
    expect(summary.find(({ metric }) => metric === "podsPendingMax")?.mean).toBeLessThan(3);
  });

  it("overwrites nothing", async () => {
    workshop.write("mine/scenario.yaml", "mine\n");
    const { code, stderr } = await workshop.inProcess("init", "shop", "--out", "mine");
    expect(code).toBe(2);
    expect(stderr).toMatch(/scenario\.yaml: is there already; --out DIR puts a new one into another folder/);
    expect(workshop.read("mine/scenario.yaml")).toBe("mine\n");
  });

  it("says how to render a chart", async () => {
    workshop.write("chart/Chart.yaml", "name: web\n");
    workshop.write("chart/templates/web.yaml", "kind: {{ .Values.kind }}\n");
    const { code, stderr } = await workshop.inProcess("init", "chart", "--out", "rendered");
    expect(code).toBe(2);
    expect(stderr).toMatch(/found a Helm chart: render it \(helm template NAME .*chart > NAME\.yaml\)/);
    expect(workshop.has("rendered")).toBe(false);
  });

  it("takes what another command renders, and files besides", async () => {
    workshop.write("all.yaml", `${SERVICE}---\n${deployment(2)}`);
    workshop.write("more.yaml", "kind: Namespace\napiVersion: v1\nmetadata: { name: more }\n");
    const { stderr } = await workshop.printed("npx seatrial init - more.yaml --out piped < all.yaml");
    expect(stderr).toBe("");
    expect(study("piped/scenario.yaml").model.objects.map(({ kind }) => kind)).toEqual([
      "Service",
      "Deployment",
      "Namespace",
    ]);
  });

  it("keeps the nodes of a snapshot where they stand", async () => {
    const node = (name: string, zone: string): string =>
      `apiVersion: v1\nkind: Node\nmetadata: { name: ${name}, uid: ${name}, labels: { topology.kubernetes.io/zone: ${zone}, topology.kubernetes.io/region: eu } }\nstatus: { allocatable: { cpu: "4", memory: 8Gi, pods: "110" } }\n---\n`;
    workshop.write("cluster.yaml", node("a1", "a") + node("b1", "b") + deployment(2));
    expect(await workshop.inProcess("init", "cluster.yaml", "--out", "snapshot")).toMatchObject({ code: 0 });
    expect(workshop.list("snapshot/manifests")).toEqual(["deployments.yaml", "nodes.yaml"]);
    expect(study("snapshot/scenario.yaml").model.topology.nodes.map(({ name }) => name)).toEqual([
      "a1",
      "b1",
    ]);
  });

  it("makes a small shop where there are no manifests", async () => {
    const empty = new Workshop();
    const { code } = await empty.seatrial("init");
    expect([code, empty.list()]).toEqual([0, ["manifests", "scenario.yaml"]]);
    expect(empty.read("scenario.yaml")).toContain("{ service: shop/frontend, from: { region: 10/s } }");
    empty.remove();
  });
});
