/** Follows the next step of `seatrial init` in a shell, with a `kubectl` that prints a prepared file. */
import { chmodSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { fileSource } from "../../../src/kube/read/files.ts";
import { isOnPath } from "../../real-api-server.ts";
import { eksNode, k3sNode, kubectlList, storageClass } from "../experiments/kubectl-output.ts";
import { deployment, SERVICE, Workspace } from "./harness.ts";

const CLAIM =
  "{ apiVersion: v1, kind: PersistentVolumeClaim, metadata: { name: data }, spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } } }\n";
const CLASS =
  "{ apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: { name: gp3 }, provisioner: ebs.csi.aws.com }\n";
const APP = [deployment(3), SERVICE, CLAIM, CLASS].join("---\n");
const EKS = kubectlList([
  eksNode(1, "eu-west-1a"),
  eksNode(2, "eu-west-1b"),
  eksNode(3, "eu-west-1b", [{ key: "batch", effect: "NoSchedule" }]),
  storageClass("gp3", "ebs.csi.aws.com", true),
]);
const K3S = kubectlList([
  ...[0, 1, 2].map(k3sNode),
  storageClass("local-path", "rancher.io/local-path", true),
]);

/** Runs `init`, the two commands that it prints, and the command that the second `init` prints. */
async function follow(files: Record<string, string>, cluster: string, args: string) {
  const workspace = new Workspace();
  onTestFinished(() => workspace.remove());
  for (const [path, text] of Object.entries({ ".git/HEAD": "", ...files }))
    workspace.write(`repo/${path}`, text);
  workspace.write("cluster.yaml", cluster);
  workspace.write(
    "fake/kubectl",
    `#!/bin/sh\n[ "$*" = "get nodes,storageclasses -o yaml" ] && cat ../cluster.yaml\n`,
  );
  chmodSync(join(workspace.folder, "fake/kubectl"), 0o755);
  const shell = async (command: string | undefined): Promise<string> => {
    const { code, stdout, stderr } = await workspace.runPrinted(String(command), "repo");
    expect({ command, code, stderr }).toMatchObject({ code: 0 });
    return stdout;
  };
  const first = await shell(`seatrial init ${args}`);
  const [, kubectl, init] = /^ {2}(kubectl .*)\n {2}(seatrial .*)$/m.exec(first) ?? [];
  await shell(`PATH="../fake:$PATH" ${kubectl}`);
  const second = await shell(init);
  const run = `${/next: (.*)/.exec(second)?.[1]} --replications 1 --no-challenge --workers 0 --out ../results`;
  const { stdout } = await workspace.runPrinted(run, "repo");
  const path = join("repo", String(second.split("\n")[0]));
  return {
    first,
    second,
    path,
    scenario: workspace.read(path),
    answer: stdout.replace(/\s+/g, " "),
    workspace,
  };
}

it("replaces the guesses beside one overlay of a repository", async () => {
  const overlay = (name: string) => ({
    [`overlays/${name}/kustomization.yaml`]: "resources: [../../base]\n",
  });
  const files = {
    "base/kustomization.yaml": "resources: [app.yaml]\n",
    "base/app.yaml": APP,
    ...overlay("prod"),
    ...overlay("prod-dr"),
    ...overlay("staging"),
    "my study/real-cluster.yaml": "notes: mine\n",
  };
  const { first, second, scenario, answer, workspace } = await follow(files, EKS, ". --out 'my study'");
  expect(first).toMatch(/^Environment: prod\. .*prod-dr and staging\.$/m);
  expect(first).toContain("6 guessed nodes in 3 guessed zones");
  expect(workspace.read("repo/my study/real-cluster.yaml")).toBe("notes: mine\n");
  expect(second).toMatch(/^3 nodes in 2 zones/m);
  expect(scenario).toContain('{ kustomization: "../../overlays/prod" }');
  expect(scenario).toMatch(/^ {2}provider: eks/m);
  expect(scenario).toMatch(/^ {2}warmUp: 3m/m);
  expect(scenario).not.toMatch(/topology:|kind: StorageClass|path: .*real-cluster/);
  expect(answer).toMatch(/Simulated: .* on 3 nodes in 2 zones/);
});

it("refers to plain manifests, and loses each node of a cluster without zones", async () => {
  const { second, scenario, answer, path, workspace } = await follow({ "k8s/app.yaml": APP }, K3S, "");
  expect(scenario).toMatch(/manifests: .*"\.\.\/k8s".*"\.\.\/real-cluster\.yaml"/);
  expect(second).toContain("the only zone");
  expect(scenario).toContain("eachNode: true");
  expect(fileSource(workspace.folder).list(join(path, ".."))).toEqual(["scenario.yaml"]);
  expect(answer).toMatch(/Simulated: .* on 3 nodes/);
});

it.skipIf(!isOnPath("helm"))("repeats the values of a chart, without their credentials", async () => {
  const files = {
    "chart/Chart.yaml": "apiVersion: v2\nname: web\nversion: 1.0.0\n",
    "chart/templates/app.yaml": APP.replace("replicas: 3", "replicas: {{ .Values.replicas }}"),
    "it's.yaml": "replicas: 1\n",
  };
  const args = `chart --values "it's.yaml" --set replicas=2,db.password=hunter2`;
  const { first, scenario, answer } = await follow(files, EKS, args);
  expect(first).not.toContain("hunter2");
  expect(scenario).toMatch(/values: \["\.\.\/it's\.yaml"\]\n +set:\n +replicas: 2\n/);
  expect(answer).toMatch(/Simulated: .* on 3 nodes in 2 zones/);
});

it("does not repeat a file without objects", async () => {
  const files = {
    "app.yaml": APP,
    "jobs.json": '{ "apiVersion": "batch/v1", "kind": "JobList", "items": null }',
  };
  const { first } = await follow(files, EKS, "app.yaml jobs.json");
  expect(first).toContain("seatrial init app.yaml real-cluster.yaml");
});
