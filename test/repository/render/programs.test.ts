/** Uses scripts in place of helm, to see how it is started and stopped. */
import { existsSync, readFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { afterEach, describe, expect, it, vi } from "vitest";
import { chart, chartFiles, deployment, rendererIn, repository, summary } from "./support.ts";

afterEach(() => vi.unstubAllEnvs());

function withHelm(script: string): string {
  const root = repository({ ...chartFiles("web", "web"), "../bin/helm": `#!/bin/sh\n${script}\n` });
  vi.stubEnv("PATH", [join(root, "../bin"), "/usr/bin", "/bin"].join(delimiter));
  return root;
}

describe.skipIf(process.platform === "win32")("the programs that render", () => {
  it("never come from the repository, and a plain kustomization needs none", async () => {
    const script = '#!/bin/sh\n: > "$0.ran"\n';
    const root = repository({
      ...chartFiles("web", "web"),
      "bin/helm": script,
      "../node_modules/.bin/helm": script,
      "k/kustomization.yaml": "resources: [a.yaml]",
      "k/a.yaml": deployment("a"),
    });
    vi.stubEnv("PATH", ["", "bin", join(root, "bin"), join(root, "../node_modules/.bin")].join(delimiter));
    const render = rendererIn(root);
    const { failure } = await render(chart("web"));
    expect(failure).toMatch(/helm.*PATH/);
    expect(failure).toMatchSnapshot();
    expect(summary(await render({ kind: "kustomization", folder: "k" }))).toEqual(["/a 1 k/a.yaml:6"]);
    expect(existsSync(join(root, "bin/helm.ran"))).toBe(false);
  });

  it("get neither the user's cluster nor credentials, in a folder that is removed", async () => {
    const root = withHelm('pwd > "$0.folder"; env > "$0.env"');
    for (const name of ["KUBECONFIG", "GITHUB_TOKEN", "HELM_PLUGINS"]) vi.stubEnv(name, "of-the-user");
    await rendererIn(root)(chart("web"));
    expect(readFileSync(join(root, "../bin/helm.env"), "utf8")).not.toContain("of-the-user");
    expect(existsSync(readFileSync(join(root, "../bin/helm.folder"), "utf8").trim())).toBe(false);
  });

  it("run again only for an edit of a file that the source reads", async () => {
    const root = withHelm('echo >> "$0.runs"');
    const render = rendererIn(root);
    const edits = [
      undefined,
      undefined,
      "other.yaml",
      "web/values.yaml",
      "web/values.yaml",
      "web/templates/new.yaml",
    ];
    await Promise.all(edits.map((file) => render(chart("web"), new Map(file ? [[file, "a: 1"]] : []))));
    expect(readFileSync(join(root, "../bin/helm.runs"), "utf8")).toHaveLength(3);
  });

  it("are stopped at the time limit, and when the user interrupts", async () => {
    const root = withHelm("exec sleep 600");
    const { failure } = await rendererIn(root, { timeLimitSeconds: 0.1 })(chart("web"));
    expect(failure).toMatch(/^helm was stopped after 0.1s/);
    await expect(rendererIn(root, { signal: AbortSignal.timeout(100) })(chart("web"))).rejects.toThrow();
  });
});
