/** Each way to make a reduced copy keeps the gaps of its original, and none of its secrets. */

import { describe, expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import { reducedResource } from "../../../src/experiments/import/reduced-resource.ts";
import { openScenario } from "../../../src/experiments/input/open-scenario.ts";
import { scenarioText } from "../../../src/experiments/input/scenario-file.ts";
import { readManifests } from "../../../src/kube/read/manifests.ts";
import { Problems } from "../../../src/kube/read/problems.ts";
import { NO_FILES, withTexts } from "../../../src/kube/read/texts.ts";
import { generatedDocument } from "../../../src/kube/read/yaml-document.ts";
import { KNOWN_PRODUCTS } from "../../../src/products/known-products.ts";
import { loadScenario } from "../../../src/scenario/compile/compile.ts";
import { generateScenario } from "../../../src/scenario/init/generate.ts";
import { textOf } from "../../assessment/challenge/support.ts";
import { container, listOf, node, ownerOf, pod, workload } from "../../capacity/snapshots.ts";
import { nightlyJob } from "../../simplifications/simplification-cases.ts";
import { annotated, resource, type Shop, shopSpec, withContainer } from "./support.ts";

const SECRET = "planted-s3cret";
const FILE = "scenario.yaml";

type Texts = Readonly<Record<string, string>>;

function filesOf(texts: Texts) {
  const files = Object.entries(texts).map(([path, text]) => ({ path, text }));
  return withTexts(NO_FILES, "", files);
}

function auditOf(texts: Texts) {
  const { compiled, problems } = loadScenario(FILE, filesOf(texts));
  const { inventory, unmodelled = [], evidence } = present(compiled, JSON.stringify(problems.errors()));
  const gaps = present(inventory, "it has an inventory").entries.filter(
    ({ standing }) => standing !== "harmless",
  );
  return {
    gaps,
    names: gaps.map(({ standing, key, subject }) => `${standing} ${key ?? subject}`).sort(),
    warns: unmodelled.length > 0,
    standIns: evidence.unsimulatedPods,
  };
}

async function copyOf(text: string): Promise<string> {
  return scenarioText(await openScenario(FILE, {}, "first", filesOf({ [FILE]: text })), ".", undefined);
}

const FENCED = annotated({ "example.com/fenced": SECRET });
const REQUESTS = { replicas: 2, resources: { requests: { cpu: "1" } }, password: SECRET };
const LIVENESS = { exec: { command: ["sh", "-c", `PGPASSWORD=${SECRET} pg_isready -h db`] } };
const policyFor = (name: string) =>
  resource("Policy", "strict", { targetRef: { kind: "Deployment", name }, token: SECRET });
const flowSchema = {
  ...resource("FlowSchema", "system", {}, "", "flowcontrol.apiserver.k8s.io"),
  metadata: { name: "system", annotations: { "apf.kubernetes.io/autoupdate-spec": "true" } },
};

describe("the copy in a results folder", () => {
  it.each<[string, Shop, string[]]>([
    ["an annotation on the path", { patches: { "Deployment/db": FENCED } }, ["deciding example.com/fenced"]],
    ["one off the path", { patches: { "Deployment/reports": FENCED } }, ["offPath example.com/fenced"]],
    [
      "an accepted one",
      {
        patches: { "Deployment/db": FENCED },
        spec: { assumptions: [{ text: "It only logs.", ignores: ["example.com/fenced"] }] },
      },
      ["accepted example.com/fenced"],
    ],
    [
      "a database outside the manifests",
      {
        patches: {
          "Deployment/web": withContainer({ env: [{ name: "PGHOST", value: `${SECRET}.example.com` }] }),
        },
      },
      ["assumed PGHOST"],
    ],
    [
      "a probe that names a Service",
      { patches: { "Deployment/web": withContainer({ livenessProbe: LIVENESS }) } },
      ["deciding livenessProbe"],
    ],
    [
      "a setting of a store",
      { patches: { "Deployment/db": withContainer({ image: "redis:8", args: ["--made-up", SECRET] }) } },
      ["deciding made-up"],
    ],
    ["an object with a target on the path", { objects: [policyFor("db")] }, ["deciding policy/shop/strict"]],
    ["one with a target off it", { objects: [policyFor("reports")] }, ["offPath policy/shop/strict"]],
    [
      "an unknown store",
      { objects: [resource("Ledger", "books", { replicas: 3, storage: { key: SECRET } }, "other")] },
      ["deciding ledger/other/books"],
    ],
    [
      "pods that are tried",
      { objects: [resource("Worker", "mail", REQUESTS, "other"), nightlyJob(1, 1)] },
      ["tried cronjob/default/report", "tried worker/other/mail"],
    ],
    ["an object whose stub would be a gap", { objects: [flowSchema] }, []],
  ])("has the gaps and the label of an original with %s", async (_, shop, expected) => {
    const text = textOf(shopSpec(shop));
    const original = auditOf({ [FILE]: text });
    expect(original.names).toEqual(expected);
    const copy = await copyOf(text);
    for (const written of [copy, await copyOf(copy)]) {
      const { names, warns, standIns } = auditOf({ [FILE]: written });
      expect({ ...original, names, warns, standIns }).toEqual(original);
      expect(written).not.toContain(SECRET);
    }
  });

  it("names the place of the original", async () => {
    const text = textOf(shopSpec({ patches: { "Deployment/db": FENCED } }));
    expect(auditOf({ [FILE]: await copyOf(text) }).gaps).toEqual(auditOf({ [FILE]: text }).gaps);
  });

  it("lets its own objectives decide a gap", async () => {
    const copy = await copyOf(textOf(shopSpec({ patches: { "Deployment/reports": FENCED } })));
    const changed = copy.replace("of: deployment/shop/web", "of: deployment/shop/reports");
    expect(auditOf({ [FILE]: changed }).names).toEqual(["deciding example.com/fenced"]);
  });

  it.each(["MissingSource", "MissingSettings"])("of an earlier release allows no PASS with a %s", (kind) => {
    const marker = { apiVersion: "seatrial.dev/v1alpha1", kind, metadata: { name: "x" } };
    expect(auditOf({ [FILE]: textOf(shopSpec({ objects: [marker] })) }).warns).toBe(true);
  });

  it("is refused if an entry is invalid", () => {
    const head = { apiVersion: "seatrial.dev/v1alpha1", kind: "CopiedGaps", metadata: { name: "original" } };
    const text = textOf(shopSpec({ objects: [{ ...head, gaps: [{ reason: "x" }] }] }));
    expect(loadScenario(FILE, filesOf({ [FILE]: text })).problems.errors()).toMatchObject([
      { path: expect.stringContaining("gaps[0].subject") },
    ]);
  });
});

describe("the copy that init makes", () => {
  const podSpec = { containers: [container("web", 100)] };
  const deployment = workload("Deployment", "web", 1, podSpec);
  const web = { ...deployment, metadata: { ...deployment.metadata, ...FENCED.metadata } };
  const running = [node("n1"), web, pod("web-1", "n1", podSpec, ownerOf("Deployment", "web"))];

  function initFrom(path: string, items: readonly object[]): Texts {
    const request = { paths: [path], name: "shop", out: "" };
    const ignore = () => {};
    const from = filesOf({ [path]: listOf(items) });
    const generated = generateScenario(request, from, { warn: ignore, onSource: ignore });
    if ("errors" in generated) throw new Error(JSON.stringify(generated.errors));
    const texts = Object.fromEntries(generated.files.map((file) => [file.path, file.text]));
    expect(JSON.stringify(texts)).not.toContain(SECRET);
    return texts;
  }

  it("of standard input has the gaps of a scenario that refers to the same manifests", () => {
    const items = [web, resource("Worker", "mail", REQUESTS, "other"), nightlyJob(1, 1), flowSchema];
    const original = auditOf({ ...initFrom("app.json", items), "app.json": listOf(items) });
    const { names, warns, standIns, gaps } = auditOf(initFrom("-", items));
    expect(original.names).toContain("deciding example.com/fenced");
    expect({ ...original, names, warns, standIns }).toEqual(original);
    expect(gaps.find(({ key }) => key !== undefined)?.remedy).toContain("manifests/rendered.yaml");
  });

  it("of a snapshot has its annotations and CronJobs as gaps", () => {
    const { names, standIns } = auditOf(initFrom("cluster.json", [...running, nightlyJob(1, 1)]));
    expect(names).toEqual(["deciding example.com/fenced", "tried cronjob/default/report"]);
    expect(standIns).toMatchObject([{ of: "cronjob/default/report" }]);
  });

  it("of a snapshot has the fields of an operator's resource that `seatrial snapshot` has dropped", () => {
    const spec = { replicas: 3, galera: { enabled: true }, maxScale: { enabled: true }, madeUp: SECRET };
    const mariaDb = resource("MariaDB", "db", spec, "default", "k8s.mariadb.com");
    const saved = reducedResource(mariaDb);
    expect(JSON.stringify(saved)).not.toContain(SECRET);
    const problems = new Problems();
    readManifests([generatedDocument("", saved[1])], problems, { products: KNOWN_PRODUCTS });
    expect(problems.list()).toMatchObject([{ message: expect.stringContaining("spec.madeUp") }]);
    const original = auditOf(initFrom("cluster.json", [...running, mariaDb]));
    expect(original.names).toContain("deciding spec.madeUp");
    expect(original.gaps.map(({ reason }) => reason).join()).toMatch(/maxScale/i);
    expect(auditOf(initFrom("cluster.json", [...running, ...saved])).names).toEqual(original.names);
  });
});
