import { expect, it } from "vitest";
import { formatProblem, Problems } from "../../src/kube/read/problems.ts";
import { readYaml } from "../../src/kube/read/yaml-reader.ts";
import { POLICY_REGISTRY } from "../../src/policies/registry.ts";
import {
  type ReadConfigurationOptions,
  readSchedulerConfiguration,
} from "../../src/scenario/scheduler-configuration.ts";
import { expectProblems } from "./problems.ts";
import { VERDICTS } from "./scheduler-verdicts.ts";

function problemsOf(text: string, options?: ReadConfigurationOptions): Problems {
  const problems = new Problems();
  const [document] = readYaml(text, "s.yaml", problems);
  if (document === undefined) throw new Error(`not YAML: ${text}`);
  const names = new Set(POLICY_REGISTRY.map(({ name }) => name));
  readSchedulerConfiguration(document.data, { document, at: [] }, names, problems, options);
  return problems;
}

const textWith = (part: string): string => VERDICTS.find(({ line }) => line.includes(part))?.text ?? "";

it("rejects the configurations that the recorded kube-scheduler refused", () => {
  expect(VERDICTS.length).toBeGreaterThan(140);
  const wrong = VERDICTS.filter(({ verdict, text }) => {
    const problems = problemsOf(text);
    problems.rejectSchedulerRefusals();
    if (verdict === "custom") return problems.hasErrors || problems.count === 0;
    return problems.hasErrors === (verdict === "accepted");
  });
  expect(wrong.map(({ line }) => line)).toEqual([]);
});

it("only warns of a refused value that a simulation can use", () => {
  expect(problemsOf(textWith("resourceLock: endpoints")).list().map(formatProblem)).toContainEqual(
    expect.stringMatching(
      /^s.yaml:2:\d+: warning: leaderElection.resourceLock: kube-scheduler refuses this: expected leases, got "endpoints"$/,
    ),
  );
});

it.each(["bindingTimeout", "placementScore", "NodeDeclaredFeatures"])(
  "accepts %s in Kubernetes 1.36",
  (part) => {
    const problems = problemsOf(textWith(part), { kubernetesVersion: "1.36" });
    problems.rejectSchedulerRefusals();
    expect(problems.hasErrors).toBe(false);
  },
);

it("names all ignored fields in one warning", () => {
  expectProblems(problemsOf(textWith("enableProfiling")), [
    {
      path: "enableProfiling",
      mentions: ["enableContentionProfiling, delayCacheUntilActive"],
      severity: "warning",
    },
  ]);
});
