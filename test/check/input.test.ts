import { describe, expect, it } from "vitest";
import { describeCluster } from "../../src/check/cluster.ts";
import { readCheckInput } from "../../src/check/input.ts";
import { NO_FILES, withTexts } from "../../src/kube/read/texts.ts";
import { application } from "./fixes/applications.ts";
import { inputOf } from "./harness.ts";

function read(paths: readonly string[], files: Readonly<Record<string, string>>) {
  const from = withTexts(
    NO_FILES,
    "",
    Object.entries(files).map(([path, text]) => ({ path, text })),
  );
  const warnings: string[] = [];
  const settings = { cluster: {}, objectives: [] };
  const { documents, unread = [] } = readCheckInput(paths, from, {
    name: "test",
    settings,
    warn: (line) => warnings.push(line),
  });
  const skipped = unread.length === 0 ? undefined : unread.map(({ subject }) => subject);
  return { files: [...new Set(documents.map(({ file }) => file))], warnings, skipped };
}

describe("the input of a check", () => {
  it.each([
    ["", false],
    ["status: {}", false],
    ["status: { capacity: { cpu: 4, memory: 8Gi, pods: 110 } }", true],
  ])("takes a Node for the cluster only if it has a status, given '%s'", (status, knowsNodes) => {
    const text = `${application("a")}\n---\napiVersion: v1\nkind: Node\nmetadata: { name: worker }\n${status}\n`;
    expect(describeCluster(inputOf(text), []).facts.knowsNodes).toBe(knowsNodes);
    expect(read([], { "a.yaml": text }).warnings.join().includes("Node without a status")).toBe(!knowsNodes);
  });

  it("does not suggest leaving an invalid manifest out", () => {
    const files = { "a/a.yaml": application("a"), "b/b.yaml": application("b", { spec: { replicas: "x" } }) };
    expect(() => read([], files)).toThrow(/^b\/b.yaml[^\n]*$/);
  });

  it.each(["apiVersion", "kind"])("refuses a manifest whose key %s is misspelt", (key) => {
    const files = { "a.yaml": application("a"), "b.yaml": application("b").replace(key, `${key}x`) };
    expect(() => read([], files)).toThrow(new RegExp(`^b.yaml:.*${key}`));
  });

  it("names a file of another tool that is not valid YAML, and refuses it if it is named", () => {
    const files = { "a.yaml": application("a"), "alerts.yaml": "text: [{{ template }}\n" };
    expect(read([], files)).toEqual({ files: ["a.yaml"], warnings: [], skipped: ["alerts.yaml"] });
    expect(() => read(["a.yaml", "alerts.yaml"], files)).toThrow(/^alerts.yaml:\d/);
    expect(() => read([], { ...files, "b.yaml": `${application("b")}x: [` })).toThrow(/^b.yaml:\d/);
  });

  it("skips the values of a chart, although they name a kind", () => {
    const files = { "a.yaml": application("a"), "values.yaml": "kind: Deployment\nreplicas: 2\n" };
    expect(read([], files)).toEqual({ files: ["a.yaml"], warnings: [] });
  });

  const files = {
    "k8s/a.yaml": application("a"),
    "k8s/vendor/b.yaml": application("b"),
    "results/run/c.yaml": application("c"),
  };

  it("names a folder that it skips, unless that holds its own results", () => {
    expect(read([], files)).toEqual({
      files: ["k8s/a.yaml"],
      warnings: [],
      skipped: ["k8s/vendor"],
    });
  });

  it.each(["k8s/vendor", "k8s/vendor/", "k8s/vendor/b.yaml", "k8s/vendor/*.yaml"])(
    "reads %s if it is named",
    (path) => {
      expect(read(["k8s", path], files)).toEqual({
        files: ["k8s/a.yaml", "k8s/vendor/b.yaml"],
        warnings: [],
      });
    },
  );
});
