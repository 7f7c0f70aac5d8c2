/** Tests that input which has no effect, or cannot work, gets a message. */
import { describe, expect, it } from "vitest";
import { unusedFields } from "../../src/scenario/unused-fields.js";
import { edited, messages, WEB_MANIFEST } from "./support.js";

const POD = "{ restartPolicy: Never, containers: [{ name: main, image: task:1 }] }";
const job = (metadata: string, spec = "") =>
  `---\napiVersion: batch/v1\nkind: Job\nmetadata: { name: migrate, ${metadata} }\nspec: { ${spec} template: { spec: ${POD} } }\n`;
const RUNS = "annotations: { seatrial.dev/duration: 5s }";
const withManifest = (text: string) => edited("", "", { "web.yaml": WEB_MANIFEST + text });
const SERIES = [
  "from: { metro: 10/s }",
  "from: { metro: 10/s }\n        shape: { series: rates.csv }",
] as const;

describe("a field of the scenario", () => {
  it.each([
    [
      "at: 2m",
      "at: 2m\n      notBefore: 3m",
      "failures[0].notBefore: this has no effect without `timeToFailure`",
    ],
    ["at: 2m", "at: 2m\n      start: 3m", "failures[0].start: this has no effect without `every`"],
    ["count: 3", "count: 3\n                stock: 4", "nodePools[0].stock: this has no effect"],
    [
      "  failures:",
      "  autoscaling: { vertical: true }\n  failures:",
      "vertical: this has no effect without `workload.load`",
    ],
    [
      "  failures:",
      "  actors: [{ name: late, at: 1h, do: [{ wait: 1s }] }]\n  failures:",
      "actors[0].at: occurs at or after the horizon",
    ],
    ["horizon: 10m", "horizon: 10m\n  warmUp: 3m", "failures[0].at: occurs during the warm-up of 3m"],
  ])("gets a warning if it has no effect (%#)", (from, to, message) => {
    const compiled = edited(from, to);
    expect(messages(compiled)).toEqual([expect.stringContaining(message)]);
    expect(compiled.compiled).toBeDefined();
  });

  it.each([
    "0s",
    "1ms",
    "{ exponential: { mean: 1ms } }",
  ])("is refused if a failure recurs after %s", (time) => {
    const compiled = edited("at: 2m\n      for: 1m", `timeToFailure: ${time}\n      for: 0s`);
    expect(messages(compiled)).toEqual([expect.stringContaining("would occur more than 100000 times")]);
    expect(compiled.compiled).toBeUndefined();
  });
});

describe("an ideal control plane", () => {
  it("gets a warning for each timer of a part that it leaves out", () => {
    const controllerManager = { nodeMonitorPeriod: "1s", sync: "1s" };
    const unused = unusedFields({
      horizon: "1m",
      controlPlane: { mode: "ideal", apiServer: { watch: "1s" }, controllerManager },
    });
    expect(unused.map(({ path }) => path.at(-1))).toEqual(["watch", "nodeMonitorPeriod"]);
  });
});

describe("a CronJob", () => {
  it("is refused if it has too many runs", () => {
    const cronJob = `---\napiVersion: batch/v1\nkind: CronJob\nmetadata: { name: tick, ${RUNS} }\nspec: { schedule: "@every 1m", jobTemplate: { spec: { template: { spec: ${POD} } } } }\n`;
    const compiled = edited("horizon: 10m", "horizon: 100d", { "web.yaml": WEB_MANIFEST + cronJob });
    expect(messages(compiled)).toEqual([expect.stringMatching(/at most 100000 CronJob runs.*default\/tick/)]);
  });
});

describe("a traffic series", () => {
  it.each([
    ["seconds,requests\n", "expected at least one row below the header"],
    ["seconds,requests\n1767225600,20\n", "the first row is at second 1767225600"],
  ])("gets a message if it sets no rate (%#)", (text, message) => {
    expect(messages(edited(...SERIES, { "rates.csv": text }))).toEqual([expect.stringContaining(message)]);
  });
});

describe("a manifest", () => {
  const policy = (except: string) =>
    `---\napiVersion: networking.k8s.io/v1\nkind: NetworkPolicy\nmetadata: { name: p }\nspec: { podSelector: { matchLabels: { app: other } }, ingress: [{ from: [{ ipBlock: { cidr: 10.1.0.0/16, except: ["${except}"] } }] }] }\n`;

  it.each([
    [job(""), "Job default/migrate: the pods run until the end of the simulation"],
    [
      `---\napiVersion: v1\nkind: Pod\nmetadata: { name: hook }\nspec: ${POD}\n`,
      "Pod default/hook: the pods run until",
    ],
    [job("annotations: { seatrial.dev/duration: soon }"), "because it is not a duration"],
    [job(RUNS, "ttlSecondsAfterFinished: 60,"), "ttlSecondsAfterFinished is not simulated"],
    [policy("10.2.0.0/24"), "expected a strict subset of the cidr 10.1.0.0/16"],
    [policy("10.1.0.0/16"), "expected a strict subset"],
    [policy("fd00::/64"), "expected a strict subset"],
  ])("gets a message for what is not simulated or not valid (%#)", (text, message) => {
    expect(messages(withManifest(text))).toContainEqual(expect.stringContaining(message));
  });

  it("needs no message for a Job with a run time", () => {
    expect(messages(withManifest(job(RUNS)))).toEqual([]);
  });
});

describe("admission", () => {
  const RUNTIME =
    "---\napiVersion: node.k8s.io/v1\nkind: RuntimeClass\nmetadata: { name: vm }\nhandler: vm\noverhead: { podFixed: { cpu: 250m } }\n";
  const pod = POD.replace("{", "{ runtimeClassName: vm,");
  const admitted = {
    overhead: { cpu: 250_000_000n },
    tolerations: [{ tolerationSeconds: 300 }, { tolerationSeconds: 300 }],
  };

  it("applies to the pods of a CronJob", () => {
    const cron = `---\napiVersion: batch/v1\nkind: CronJob\nmetadata: { name: cron, ${RUNS} }\nspec: { schedule: "* * * * *", jobTemplate: { spec: { template: { spec: ${pod} } } } }\n`;
    const found = withManifest(RUNTIME + cron).compiled?.model.objects.find(({ kind }) => kind === "Job");
    expect(found).toMatchObject({ template: { spec: admitted } });
  });

  it("applies to arriving pods", () => {
    const { compiled } = edited(
      "    traffic:",
      "    arrivals: [{ pods: pod.yaml, process: { every: 1m } }]\n    traffic:",
      {
        "web.yaml": WEB_MANIFEST + RUNTIME,
        "pod.yaml": `apiVersion: v1\nkind: Pod\nmetadata: { name: task }\nspec: ${pod}\n`,
      },
    );
    expect(compiled?.model.arrivals[0]?.classes[0]?.template.spec).toMatchObject(admitted);
  });
});
