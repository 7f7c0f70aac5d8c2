/** Tests that each outage is reported under its own cause. */
import { describe, expect, it } from "vitest";
import type { Mapping } from "../../src/kube/read/operators/manifest.ts";
import { application, claimSpec, document, HOSTNAME, ownTerms } from "./fixes/applications.ts";
import { assessed, checkedWithFixes, inputOf, verdicts } from "./harness.ts";

const RECREATE = { strategy: { type: "Recreate" } };

function withClaim(name: string, pod: Mapping = {}): string {
  const volumes = [{ name: "files", persistentVolumeClaim: { claimName: "files" } }];
  return application(name, { spec: RECREATE, pod: { volumes, ...pod } });
}

describe("two workloads with one claim", () => {
  const claim = (mode?: string) => document("v1", "PersistentVolumeClaim", "files", claimSpec(mode));
  const apart =
    withClaim("shop") + withClaim("upload", { affinity: { podAntiAffinity: ownTerms("shop", HOSTNAME) } });

  it("are one finding if the second cannot attach it, and if a drain leaves the first without it", async () => {
    const { findings } = await assessed(claim() + apart);
    const shared = findings.filter(({ rule }) => rule === "shared-volume");
    expect(shared).toMatchObject([
      {
        severity: "critical",
        title: expect.stringMatching(/^upload /),
        trial: { kind: "start" },
        object: "persistentvolumeclaim/default/files",
        affected: ["service/default/upload", "service/default/shop"],
      },
    ]);
    expect(shared[0]?.title).toMatchSnapshot();
    // The outage has no end, so the length of the trial must not be given as its length.
    const drain = shared[0]?.otherTrials.find(({ trial }) => trial.kind === "drain");
    expect(drain?.figures.untilRepair).toBe(true);
    const others = findings.filter(({ rule }) => rule !== "shared-volume").flatMap((one) => one.otherTrials);
    expect(others.map(({ trial }) => trial.kind)).not.toContain("drain");
  });

  it.each([
    ["is ReadWriteMany", claim("ReadWriteMany") + apart],
    [
      "is used on one node",
      claim() +
        withClaim("shop", { affinity: { podAffinity: ownTerms("shop", HOSTNAME) } }) +
        withClaim("upload", { affinity: { podAffinity: ownTerms("shop", HOSTNAME) } }),
    ],
  ])("both start if it %s", async (_, manifests) => {
    const { findings, unchecked } = await assessed(manifests);
    expect(unchecked).toEqual([]);
    expect(findings.filter(({ trial }) => trial.kind === "start")).toEqual([]);
  });
});

describe("a primary without failover", () => {
  it("is not blamed for the outage of the Service of its replica", async () => {
    const member = (name: string) => application(name, { kind: "StatefulSet" });
    const roles = { "statefulset/default/reader": "replica" } as const;
    const rule = { of: "statefulset/default/writer", roles, serves: "primary", election: "none" } as const;
    const input = inputOf(member("writer") + member("reader"), {
      cluster: { applications: { rules: [rule] } },
    });
    const { findings } = (await checkedWithFixes(input)).result;
    expect(findings.map(({ id, affected }) => [id, affected])).toEqual([
      ["no-failover:statefulset/default/writer", ["service/default/writer"]],
      ["single-replica:statefulset/default/reader", ["service/default/reader"]],
    ]);
    expect(findings[1]?.fix).toMatchObject({ resolves: true, figures: { downSeconds: 0 } });
  });
});

describe("the text of a finding", () => {
  it("tells two causes of one trial apart in the title", async () => {
    const container = { readinessProbe: undefined, lifecycle: undefined };
    const cluster = { workload: { timings: [{ of: "*/*/*", listen: "3s", stop: "0s" }] } };
    const { findings } = await assessed(application("w", { container, spec: { replicas: 2 } }), { cluster });
    const titles = findings.filter(({ trial }) => trial.kind === "rollout").map(({ title }) => title);
    expect(titles.sort()).toEqual([
      expect.stringMatching(/^w .* in a rollout \(missing-prestop\)$/),
      expect.stringMatching(/^w .* in a rollout \(missing-readiness-probe\)$/),
    ]);
  });

  it("names the kind of place in which the members of a quorum can end up", async () => {
    const annotations = { "seatrial.dev/application": "quorum" };
    const result = await assessed(
      application("q", { kind: "StatefulSet", annotations, spec: { replicas: 3 } }),
    );
    expect(verdicts(result).join()).toContain("quorum-not-spread");
    expect(result.findings[0]?.why).toContain("one zone");
    expect(result.findings[0]?.why).toMatchSnapshot();
  });
});
