/** Tests the values with which `initScenario` and its scenario render a chart. */
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { type InitOptions, initScenario } from "../../../src/app/experiments/init/init.js";
import { compileAndValidate, openScenario } from "../../../src/experiments/input/open-scenario.js";
import { chart, type Files, object } from "../../check/repository/in-memory.js";
import { isOnPath } from "../../real-api-server.js";
import { repository, shareProgramRuns } from "../../repository/render/support.js";

shareProgramRuns();

async function study(files: Files, path: string, options: Partial<InitOptions> = {}) {
  const root = repository({ ".git/HEAD": "", ...chart("charts/web", "replicas: 3\n"), ...files });
  const { assumptions } = await initScenario([join(root, path)], { out: root, warn: () => {}, ...options });
  const { compiled } = await compileAndValidate(await openScenario(join(root, "scenario.yaml"), {}, "first"));
  return {
    replicas: compiled.model.objects.flatMap((found) =>
      found.kind === "Deployment" ? `${found.metadata.namespace} ${found.replicas}` : [],
    ),
    stated: assumptions.flatMap(({ text, decidesResult }) => (decidesResult ? text : [])),
    missing: (compiled.unmodelled ?? []).map(({ message }) => message),
  };
}

describe.skipIf(!isOnPath("helm"))("The folder of a chart", () => {
  const PRODUCTION = { "environments/production/values.yaml": "replicas: 1\n" };

  it("gets the values of production from elsewhere in its repository", async () => {
    const files = { ...PRODUCTION, "environments/staging/values.yaml": "replicas: 2\n" };
    expect(await study(files, "charts/web")).toEqual({ replicas: ["default 1"], stated: [], missing: [] });
  });

  it("needs --environment if there are several of those", async () => {
    const files = { ...PRODUCTION, "environments/prod-eu/values.yaml": "replicas: 2\n" };
    await expect(study(files, "charts/web")).rejects.toThrow("found prod-eu and production");
  });

  it("states its default values without a warning, if the values may be for another chart", async () => {
    expect(await study({ ...PRODUCTION, ...chart("charts/cart") }, "charts/web")).toEqual({
      replicas: ["default 3"],
      stated: [expect.stringMatching(/chart web .* default values .* under set/)],
      missing: [],
    });
  });

  it("states them too if --values names only its own values.yaml", async () => {
    const root = repository({ ".git/HEAD": "", ...chart("charts/web", "replicas: 3\n") });
    const options = { out: root, warn: () => {}, values: [join(root, "charts/web/values.yaml")] };
    const { assumptions } = await initScenario([join(root, "charts/web")], options);
    expect(assumptions.filter(({ decidesResult }) => decidesResult)).toMatchObject([
      { text: expect.stringContaining("default values") },
    ]);
  });
});

describe.skipIf(!isOnPath("helm"))("A HelmRelease whose Secret is not in the repository", () => {
  const release = object("helm.toolkit.fluxcd.io/v2", "HelmRelease", "web", {
    spec: {
      chart: { spec: { chart: "./charts/web", sourceRef: { kind: "GitRepository", name: "flux-system" } } },
      values: { replicas: 2 },
      valuesFrom: [{ kind: "Secret", name: "private" }],
    },
  });

  it.each([
    ["nothing", ""],
    ["a password", '# {{ required "password is required" .Values.password }}'],
  ])("has its known values if the chart requires %s, and lacks only the Secret", async (_, template) => {
    const files = { "flux/web.yaml": release, "charts/web/templates/secret.yaml": template };
    expect(await study(files, ".")).toEqual({
      replicas: ["ops 2"],
      stated: [],
      missing: [expect.stringMatching(/is not simulated: .* ignores: \[secret\/ops\/private\]/)],
    });
  });

  it("is itself the missing part if its chart fails", async () => {
    const files = { "flux/web.yaml": release, "charts/web/templates/secret.yaml": '{{ fail "no" }}' };
    await expect(study(files, ".")).rejects.toThrow("helmrelease/ops/web is not simulated: helm failed");
  });
});
