/** Tests that chance, names and resource requests decide neither the findings nor their severity. */
import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { openBaseline } from "../../src/check/open-check.ts";
import { reviewCheck } from "../../src/check/review.ts";
import { Problems } from "../../src/kube/read/problems.ts";
import { NO_FILES, withTexts } from "../../src/kube/read/texts.ts";
import { application, HOSTNAME, ownTerms } from "./fixes/applications.ts";
import { assessed } from "./harness.ts";

describe("alike workloads", () => {
  it("get the same findings and figures, whatever their names and requests", async () => {
    // The outage of the rollout is close to the limit between a warning and a critical finding.
    const readinessProbe = { tcpSocket: { port: 8080 }, initialDelaySeconds: 52, periodSeconds: 1 };
    const findingsOf = async (name: string, requests: Record<string, string>) => {
      const spec = { replicas: 3, strategy: { type: "Recreate" } };
      const { findings } = await assessed(
        application(name, { spec, container: { readinessProbe, resources: { requests } } }),
      );
      return findings.map(({ rule, severity, figures, likelihood }) => ({
        rule,
        severity,
        figures,
        likelihood,
      }));
    };
    const small = await findingsOf("a", { cpu: "10m" });
    expect(small).toContainEqual(
      expect.objectContaining({ rule: "replicas-not-spread", severity: "warning" }),
    );
    expect(await findingsOf("zebra", { cpu: "48", memory: "2Ti" })).toEqual(small);
  });
});

describe("a preferred spread over zones", () => {
  it("keeps the quorum of five members out of one zone", async () => {
    const labelSelector = { matchLabels: { app: "store" } };
    const spread = {
      maxSkew: 1,
      topologyKey: "topology.kubernetes.io/zone",
      whenUnsatisfiable: "ScheduleAnyway",
      labelSelector,
    };
    const annotations = { "seatrial.dev/application": "quorum" };
    const { findings } = await assessed(
      application("store", {
        kind: "StatefulSet",
        annotations,
        spec: { replicas: 5 },
        pod: { topologySpreadConstraints: [spread] },
      }),
    );
    expect(findings.map(({ rule }) => rule)).not.toContain("quorum-not-spread");
  });
});

describe("replicas that share a node", () => {
  it("are critical if an affinity requires that, and a warning if it only prefers it", async () => {
    const required = ownTerms("web", HOSTNAME);
    const [podAffinityTerm] = Object.values(required).flat();
    const preferred = { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, podAffinityTerm }] };
    const findingWith = async (podAffinity: object) => {
      const { findings } = await assessed(
        application("web", { spec: { replicas: 2 }, pod: { affinity: { podAffinity } } }),
      );
      return findings.find(({ rule }) => rule === "replicas-not-spread");
    };
    expect(await findingWith(required)).toMatchObject({
      severity: "critical",
      title: expect.stringMatching(/^web is down/),
    });
    expect(await findingWith(preferred)).toMatchObject({
      severity: "warning",
      title: expect.stringMatching(/^web can be down/),
    });
  });
});

describe("a baseline of an earlier release", () => {
  it("passes its unchanged manifests at every level, and fails a Service that has lost its pods", async () => {
    const textOf = (name: string) => readFileSync(new URL(`fixtures/${name}`, import.meta.url), "utf8");
    const stored = withTexts(NO_FILES, "", [{ path: "baseline.json", text: textOf("baseline.json") }]);
    const baseline = openBaseline("baseline.json", stored, new Problems());
    const result = await assessed(textOf("app.yaml"));
    expect(result.findings.find(({ rule }) => rule === "shared-volume")).toMatchObject({
      severity: "warning",
      title: expect.stringContaining("can be down"),
    });
    expect(reviewCheck(result, { baseline, failOn: "info" })).toMatchObject({
      passed: true,
      baseline: { lost: [], fixed: [] },
    });

    const mistyped = await assessed(
      textOf("app.yaml").replace("selector: { app: web }", "selector: { app: wbe }"),
    );
    expect(reviewCheck(mistyped, { baseline })).toMatchObject({
      passed: false,
      baseline: { lost: [{ subject: "service/default/web" }], fixed: [] },
    });
    expect(reviewCheck(mistyped, { baseline, failOn: "never" }).passed).toBe(true);
  });
});
