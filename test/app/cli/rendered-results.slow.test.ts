import { gunzipSync } from "node:zlib";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { isOnPath } from "../../real-api-server.ts";
import { Workspace } from "./harness.ts";

const SECRET = `apiVersion: v1
kind: Secret
metadata: {name: web}
stringData:
  password: {{ .Values.password }}{{ .Values.token }}
  key: {{ genPrivateKey "ecdsa" | quote }}
`;

const WEB = `apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: {{ .Values.replicaCount }}
  selector: {matchLabels: {app: web}}
  template:
    metadata:
      labels: {app: web, date: "{{ now | unixEpoch }}", run: {{ randAlphaNum 5 }}}
      annotations:
        checksum/secret: {{ include (print $.Template.BasePath "/secret.yaml") . | sha256sum }}
    spec:
      topologySpreadConstraints: {{ toJson .Values.spread }}
      containers:
        - name: web
          image: web:1
          args: [--token={{ .Values.token }}]
          env: [{name: PASSWORD, value: {{ .Values.password }}}, {name: KEY, value: "{{ randBytes 9 }}"}]
          resources: {requests: {cpu: 500m, memory: 128Mi}}
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec: {selector: {app: web}, ports: [{port: 80}]}
`;

const CHART = "{ chart: ../chart, values: [../production.yaml] }";
const WITH_TOKEN = "{ chart: ../chart, values: [../production.yaml], set: { token: MARKED-set } }";

function scenario(source: string, scope = "nodeOf: deployment/default/web", replications = 2): string {
  const centre = (name: string): string =>
    `{ name: ${name}, nodePools: [{ name: w, count: 2, allocatable: { cpu: "4", memory: 16Gi } }] }`;
  return `apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  horizon: 10m
  replications: ${replications}
  topology: { sites: [{ name: city, centres: [${["a", "b", "c"].map(centre).join(", ")}] }] }
  workload:
    manifests: [${source}]
    traffic: [{ service: default/web, from: { b: 10/s } }]
  failures: [{ name: loss, kind: power, at: 1m, scope: { ${scope} } }]
  objectives: [{ metric: rto, of: service/default/web, atMost: 90s, over: worst }]
`;
}

const FILE = "study/scenario.yaml";
let space: Workspace;

beforeEach(() => {
  space = new Workspace();
  space.write("chart/Chart.yaml", "apiVersion: v2\nname: shop\nversion: 1.0.0\n");
  space.write("chart/values.yaml", 'replicaCount: 3\npassword: ""\ntoken: ""\nspread: []\n');
  space.write("chart/templates/secret.yaml", SECRET);
  space.write("chart/templates/web.yaml", WEB);
  space.write("production.yaml", "password: MARKED-file\nreplicaCount: 1\n");
  space.write(FILE, scenario(WITH_TOKEN));
});
afterEach(() => space.remove());

/** Runs a command in the workspace, which must print no credential. */
async function run(command: string, expectedCode: number): Promise<string> {
  const { code, stdout, stderr, json, details } = await space.withJson(command.split(" "));
  expect(code, stdout + stderr).toBe(expectedCode);
  expect(stdout + stderr + details + JSON.stringify(json)).not.toContain("MARKED");
  return (stdout + stderr).replace(/\s+/g, " ");
}

function expectNoCredentialIn(folder: string): void {
  const leaks = Object.entries(space.allTexts(folder)).filter(([, text]) => {
    const packed = Array.from(text.matchAll(/H4sI[\w+/=]+/g), ([data]) => unpacked(data));
    return [text, ...packed].some((form) => form.includes("MARKED"));
  });
  expect(leaks.map(([file]) => file)).toEqual([]);
}

function unpacked(base64: string): string {
  return gunzipSync(Buffer.from(base64, "base64")).toString();
}

describe.skipIf(!isOnPath("helm"))("the results of a chart with random values and credentials", () => {
  it("blame the value, and have the same bytes from another folder, on workers and from shards", async () => {
    expect(await run(`run ${FILE} --out chart/first`, 1)).toContain(
      "See ../production.yaml:2, value replicaCount.",
    );
    await space.runPrinted("seatrial run scenario.yaml --workers 2 --out ../second", "study");
    expect(space.allTexts("second")).toEqual(space.allTexts("chart/first"));
    for (const shard of ["1/2", "2/2"]) await run(`run ${FILE} --shard ${shard} --out shards`, 0);
    await run("merge shards --out merged", 1);
    expect(space.allTexts("merged")).toEqual(space.allTexts("second"));
    for (const folder of ["second", "shards"]) expectNoCredentialIn(folder);

    space.write("chart/templates/web.yaml", WEB.replace("500m", "600m"));
    await run(`run ${FILE} --shard 2/2 --out changed`, 0);
    expect(await run("merge shards/shard-2-of-2 changed --out mixed", 2)).toContain(
      "different: ../chart/templates/web.yaml, the rendered manifests",
    );
  });

  it("include a fixed and a planned scenario that repeat their results without the credentials", async () => {
    await run(`run ${FILE} --try-fixes --no-challenge --out out/fixes`, 1);
    expect(space.read("out/fixes/fixed.yaml")).not.toContain("can differ");
    expect(await run("run out/fixes/fixed.yaml --no-challenge --out out/fixed", 0)).toMatch(/^MET/);
    space.write("production.yaml", "password: MARKED-file\nreplicaCount: 3\n");
    await run(`plan ${FILE} --no-challenge --out out/plan`, 0);
    expect(space.read("out/plan/planned.yaml")).toContain("replicas: 3");
    await run("run out/plan/planned.yaml --no-challenge --out out/planned", 0);
    expectNoCredentialIn("out");
  });

  it.each([
    ["refers to the chart", CHART, "chart: ../../chart"],
    ["has a copy if `set` has text", WITH_TOKEN, "kind: Deployment"],
  ])("include a witness that fails, and that %s", async (_, source, text) => {
    const spread =
      "{ maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: ScheduleAnyway, labelSelector: {} }";
    space.write("production.yaml", `password: MARKED-file\nreplicaCount: 2\nspread: [${spread}]\n`);
    space.write(FILE, scenario(source, "centre: c", 1));
    expect(await run(`run ${FILE} --out out`, 1)).toContain("See ../production.yaml:3, value spread");
    const [witness] = Object.keys(space.allTexts("out")).filter((file) => file.endsWith(".yaml"));
    expect(space.read(`out/${witness}`)).toContain(text);
    await run(`run out/${witness} --out out/again`, 1);
    expectNoCredentialIn("out");
  });

  it("come from a job that carries a copy, and that changes only with its inputs", async () => {
    const job = async (): Promise<string> => (await space.inFolder("job", FILE, "--parts", "2")).stdout;
    const first = await job();
    expect(await job()).toBe(first);
    const [data = ""] = /H4sI[\w+/=]+/.exec(first) ?? [];
    const files = JSON.parse(unpacked(data)) as [string, string][];
    expect(files.map(([name]) => name)).toEqual(["scenario.yaml"]);
    for (const [name, text] of files) space.write(`pod/${name}`, text);
    expect(await run("run pod/scenario.yaml --out pod/out", 1)).toContain("The RTO of web is 6m");
    expectNoCredentialIn("pod");
    space.write("production.yaml", "password: another\nreplicaCount: 1\n");
    expect(await job()).not.toBe(first);
  });

  it("do not quote values that are written as for --set", async () => {
    space.write(FILE, scenario("{ chart: ../chart, set: token=MARKED }"));
    expect(await run(`validate ${FILE}`, 2)).toContain("set: expected a mapping");
  });
});

describe.skipIf(!isOnPath("kustomize"))("the results of an overlay", () => {
  const BASE = WEB.replace(/^.*(?:checksum|annotations|Spread|args|env).*\n/gm, "")
    .replace(/, date.*/, "}")
    .replace(/\{\{.*\}\}/, "3");
  const OVERLAY = "resources:\n  - ../base\nreplicas:\n  - name: web\n    count: 1\n";

  it("blame the overlay's line, and cannot be merged after a change to the base", async () => {
    space.write("base/kustomization.yaml", "resources: [web.yaml]\n");
    space.write("base/web.yaml", BASE);
    space.write("production/kustomization.yaml", OVERLAY);
    space.write(FILE, scenario("{ kustomization: ../production }"));
    expect(await run(`run ${FILE} --out out`, 1)).toContain("See ../production/kustomization.yaml:5.");
    await run(`run ${FILE} --shard 1/2 --out shards`, 0);
    space.write("base/web.yaml", BASE.replace("500m", "600m"));
    await run(`run ${FILE} --shard 2/2 --out shards`, 0);
    expect(await run("merge shards", 2)).toContain("different: ../base/web.yaml");
  });

  it("give no PASS in a copy that lacks a remote base", async () => {
    space.write("base/kustomization.yaml", "resources: [web.yaml, https://example.invalid/more.yaml]\n");
    space.write("base/web.yaml", BASE);
    space.write("production/kustomization.yaml", OVERLAY);
    space.write(FILE, scenario("{ kustomization: ../production }"));
    await run(`run ${FILE} --try-fixes --no-challenge --out out`, 1);
    expect(await run("run out/fixed.yaml --no-challenge --out again", 0)).toMatch(/^WARN/);
  });
});
