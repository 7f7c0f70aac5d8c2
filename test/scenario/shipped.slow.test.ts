import { existsSync, readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { RandomStreams } from "../../src/engine/random.ts";
import { fileSource } from "../../src/kube/read/files.ts";
import { formatProblem, Problems } from "../../src/kube/read/problems.ts";
import { compile, loadScenario } from "../../src/scenario/compile/compile.ts";
import { parseStudy, variantScenario } from "../../src/scenario/study.ts";
import { shippedScenarios } from "../../tools/digests/cases.mjs";
import { generateOpenbSample } from "../../tools/generators/openb-sample.ts";

const NAMES = shippedScenarios("./");
const EXPECTED_WARNINGS: Readonly<Record<string, readonly string[]>> = {
  "late-service": ["STOCK_SERVICE_HOST"],
};

describe("the shipped scenarios", () => {
  it("include the six core scenarios", () => {
    expect(NAMES).toEqual(
      expect.arrayContaining([
        "etcd-quorum-loss",
        "gpu-packing",
        "link-cut",
        "node-failure-defaults",
        "production-centre-lost",
        "rolling-update",
      ]),
    );
  });

  describe.each(NAMES)("%s", (name) => {
    const file = `scenarios/${name}/scenario.yaml`;
    const compiled = loadScenario(file, fileSource());

    it("begins with its question", () => {
      const [question = ""] = readFileSync(file, "utf8").split(/^(?:#\n|[^#])/m);
      expect(question).toMatch(/^# Question: [^?]*\?/);
    });

    it("is named after its folder and compiles with only the expected warnings", () => {
      const messages = compiled.problems.list().map((problem) => formatProblem(problem));
      expect(messages).toEqual((EXPECTED_WARNINGS[name] ?? []).map((text) => expect.stringContaining(text)));
      expect(compiled.compiled?.model.name).toBe(name);
    });

    it("is plain data that can be sent to a worker", () => {
      expect(structuredClone(compiled.compiled)).toEqual(compiled.compiled);
    });

    it("compiles deterministically", () => {
      expect(loadScenario(file, fileSource()).compiled).toEqual(compiled.compiled);
    });
  });
});

describe.each(NAMES.filter((name) => existsSync(`scenarios/${name}/study.yaml`)))(
  "the study of %s",
  (name) => {
    it("begins with its question, and all its variants compile", () => {
      const file = `scenarios/${name}/study.yaml`;
      expect(readFileSync(file, "utf8")).toMatch(/^# Question: [^?]*\?/);
      const problems = new Problems();
      const study = parseStudy(file, fileSource(), problems);
      expect(problems.list().map((problem) => formatProblem(problem))).toEqual([]);
      for (const variant of study?.variants ?? []) {
        const scenario = study && variantScenario(study, variant, problems);
        const compiled = scenario && compile(scenario, fileSource());
        expect(compiled?.problems.list().map((problem) => formatProblem(problem))).toEqual([]);
      }
      expect(study?.variants.length).toBeGreaterThan(1);
    });
  },
);

describe("the production-centre-lost scenario", () => {
  const { compiled } = loadScenario("scenarios/production-centre-lost/scenario.yaml", fileSource());

  it("has three centres over two sites, five etcd members, four policies and eight replications", () => {
    expect(compiled?.model.topology.centres.map(({ name, site }) => `${name} ${site}`)).toEqual([
      "production 0",
      "local-dr 0",
      "remote-dr 1",
    ]);
    expect(compiled?.model.controlPlane.etcd.members.map(({ name, centre }) => `${name} ${centre}`)).toEqual([
      "etcd-production-0 0",
      "etcd-production-1 0",
      "etcd-local-dr-0 1",
      "etcd-local-dr-1 1",
      "etcd-remote-dr-0 2",
    ]);
    expect(compiled?.model.topology.nodes.length).toBeGreaterThanOrEqual(60);
    expect(compiled?.policies.map(({ name }) => name)).toEqual([
      "default",
      "bin-packing",
      "best-fit",
      "round-robin",
    ]);
    expect(compiled?.replications).toBe(8);
  });

  it("loses the production centre at a fixed time and repairs it before the horizon", () => {
    expect(compiled?.model.failures).toEqual([
      {
        name: "production-dark",
        kind: "power",
        targets: [{ kind: "centre", centre: 0 }],
        occurrence: { kind: "at", timesUs: [600_000_000] },
        repairUs: { kind: "constant", value: 900_000_000 },
      },
    ]);
  });
});

describe("the GPU scenario", () => {
  it("ships a sample trace that matches the generator's output", () => {
    const { nodeList, podList } = generateOpenbSample(
      { nodes: 60, pods: 470, spanSeconds: 3600 },
      new RandomStreams("openb-sample"),
    );
    const folder = "scenarios/gpu-packing/trace";
    expect(readFileSync(`${folder}/openb_node_list_all_node.csv`, "utf8")).toBe(nodeList);
    expect(readFileSync(`${folder}/openb_pod_list_default.csv`, "utf8")).toBe(podList);
  });

  it("reads the trace files from tracesFolder if it is set", () => {
    const other = loadScenario("scenarios/gpu-packing/scenario.yaml", fileSource(), {
      tracesFolder: "elsewhere",
    });
    expect(other.problems.list()).toEqual(
      expect.arrayContaining(
        ["trace/openb_node_list_all_node.csv", "trace/openb_pod_list_default.csv"].map((value) =>
          expect.objectContaining({ value, message: expect.stringContaining("elsewhere") }),
        ),
      ),
    );
    expect(
      other.problems.list().find(({ message }) => message.includes("elsewhere"))?.message,
    ).toMatchSnapshot();
  });

  const traces = "../shared/traces/openb-2023";
  const hasTraces = fileSource().list(traces) !== undefined;
  it.skipIf(!hasTraces)(
    hasTraces
      ? "loads the complete real trace"
      : `loads the complete real trace (skipped: ${traces} is not there)`,
    () => {
      const { compiled, problems } = loadScenario("scenarios/gpu-packing/scenario.yaml", fileSource(), {
        tracesFolder: traces,
      });
      expect(problems.list().map(formatProblem)).toEqual([]);
      expect(compiled?.model.topology.nodes).toHaveLength(1523);
      expect(compiled?.model.arrivals[0]?.classes).toHaveLength(8152);
      expect(compiled?.model.arrivals[0]?.endUs).toBeLessThan(compiled?.model.horizonUs ?? 0);
    },
  );
});
