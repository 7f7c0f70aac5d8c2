/** Checks applications with known weaknesses, applies the fixes in every form, and checks them again. */
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { Finding } from "../../../src/base/check/result.ts";
import { decodeText } from "../../../src/base/units/text.ts";
import { type FoundFixes, findFixes } from "../../../src/check/fixes/find.ts";
import { Problems } from "../../../src/kube/read/problems.ts";
import type { YamlDocument } from "../../../src/kube/read/yaml-document.ts";
import { readYaml } from "../../../src/kube/read/yaml-reader.ts";
import { applyEdits, WrittenObjects } from "../../../src/remedies/manifests/edits.ts";
import { editInPlace } from "../../../src/remedies/manifests/in-place.ts";
import { isOnPath } from "../../real-api-server.ts";
import { assess } from "../harness.ts";
import {
  application,
  budget,
  claim,
  claimSpec,
  DATA,
  document,
  HOSTNAME,
  ownTerms,
  ZONE,
  zoneSpread,
} from "./applications.ts";

const spread = (name: string) => ({
  topologySpreadConstraints: [zoneSpread(name, { nodeTaintsPolicy: "Honor" })],
});
const oneAtATime = (name: string): string => budget(name, { maxUnavailable: 1 });

const BUILT_IN = [
  application("single"),
  application("pinned", { spec: { replicas: 2 }, pod: { nodeSelector: { [ZONE]: "zone-a" } } }),
  application("together", {
    spec: { replicas: 2 },
    pod: { affinity: { podAffinity: ownTerms("together", HOSTNAME) } },
  }),
  application("blocked", { spec: { replicas: 2 }, pod: spread("blocked") }) +
    budget("blocked", { minAvailable: 2 }),
  application("recreated", {
    spec: { replicas: 2, strategy: { type: "Recreate" } },
    pod: spread("recreated"),
  }),
  oneAtATime("recreated"),
  application("abrupt", {
    spec: { replicas: 2 },
    pod: {
      topologySpreadConstraints: [zoneSpread("abrupt")],
      containers: [
        { name: "logs", image: "registry.example/logs:1", lifecycle: { preStop: { sleep: { seconds: 5 } } } },
        { name: "main", image: "registry.example/server:1", ports: [{ containerPort: 8080 }] },
      ],
    },
  }),
  oneAtATime("abrupt"),
  application("wiki", { pod: DATA, container: { lifecycle: { preStop: { sleep: { seconds: 10 } } } } }) +
    claim(),
  application("ledger", {
    kind: "StatefulSet",
    spec: { volumeClaimTemplates: [{ metadata: { name: "data" }, spec: claimSpec() }] },
  }),
].join("");
const TEXT =
  BUILT_IN + document("postgresql.cnpg.io/v1", "Cluster", "db", { instances: 1, storage: { size: "1Gi" } });

const folder = mkdtempSync(join(tmpdir(), "seatrial-fixes-"));
let first: FoundFixes;
let fixedText: string;

function parse(text: string): YamlDocument[] {
  return readYaml(text, "app.yaml", new Problems());
}

async function check(text: string, unsafeFixes = true): Promise<FoundFixes> {
  const input = { name: "app", documents: parse(text), settings: { cluster: {}, objectives: [] } };
  return findFixes(input, await assess(input), assess, { out: "out", unsafeFixes });
}

function findingOf(rule: string, name: string): Finding | undefined {
  return first.findings.find((one) => one.rule === rule && one.workloads[0]?.endsWith(`/${name}`));
}

function byKey(documents: readonly YamlDocument[]): Record<string, unknown> {
  return Object.fromEntries(new WrittenObjects(documents).all().map(({ key, manifest }) => [key, manifest]));
}

beforeAll(async () => {
  first = await check(TEXT);
  const { files } = editInPlace(parse(TEXT), first.edits, () => Buffer.from(TEXT));
  fixedText = decodeText(files[0]?.bytes ?? new Uint8Array());
}, 120_000);

afterAll(() => rmSync(folder, { recursive: true }));

describe("the fixes of a check", () => {
  it.each([
    ["single-replica", "single", /^replicas 1 -> 2, spread over zones/],
    ["pinned-placement", "pinned", /^remove the pin in nodeSelector/],
    ["replicas-not-spread", "together", /^spread over zones.*, remove the pin in podAffinity/],
    ["drain-blocked", "blocked", /minAvailable 2 -> maxUnavailable 1$/],
    ["rollout-outage", "recreated", /^strategy Recreate -> RollingUpdate$/],
    ["missing-readiness-probe", "abrupt", /^a readinessProbe on port 8080/],
    ["rollout-stuck", "wiki", /^maxSurge 25% -> 0, maxUnavailable 25% -> 1$/],
    ["single-volume", "db", /^instances 1 -> /],
  ])("remove %s from %s", (rule, name, summary) => {
    expect(findingOf(rule, name)?.fix).toMatchObject({
      resolves: true,
      summary: expect.stringMatching(summary),
    });
  });

  it("are safe only where the manifests leave no question", () => {
    const names = (applicability: string) =>
      new Set(
        first.findings.flatMap(({ fix, workloads }) =>
          fix?.applicability === applicability ? workloads[0]?.split("/")[2] : [],
        ),
      );
    expect(names("unsafe")).toEqual(new Set(["pinned", "together", "recreated", "wiki", "db"]));
    expect([...names("safe")]).toEqual(expect.arrayContaining(["single", "blocked", "abrupt"]));
    for (const { fix } of first.findings)
      expect(fix?.questions?.join("").includes("?") ?? false).toBe(fix?.applicability === "unsafe");
  });

  it("give the effect of a second replica, and a shorter toleration as the alternative", () => {
    const { fix, figures } = findingOf("single-replica", "single") ?? {};
    expect(figures?.downSeconds).toBeGreaterThan(300);
    expect(fix?.figures).toMatchObject({ downSeconds: 0, lowestSuccessRate: expect.closeTo(0.5, 1) });
    expect(fix?.alternative).toMatch(/tolerationSeconds 300 -> 30, it is down for 1m/);
  });

  it("say that one database with one volume needs a second copy", () => {
    expect(findingOf("single-volume", "ledger")?.noFix).toMatch(
      /second copy.*only when the zone is repaired/,
    );
  });

  it("are written exactly as they were simulated", () => {
    expect(parse(fixedText).map(({ data }) => data)).toEqual(
      applyEdits(parse(TEXT), first.edits).map(({ data }) => data),
    );
  });

  it("leave only the unfixed findings for a second check, which changes nothing", async () => {
    const second = await check(fixedText);
    const unfixed = first.findings.filter(({ fix }) => fix?.resolves !== true);
    expect(second.findings.map(({ id }) => id)).toEqual(unfixed.map(({ id }) => id));
    expect(second).toMatchObject({ edits: [], files: [] });
  }, 60_000);

  it.skipIf(!isOnPath("kustomize"))(
    "are the same when kustomize applies the safe patches, and the unsafe ones on top",
    async () => {
      const write = (path: string, text: string): void => {
        mkdirSync(dirname(join(folder, path)), { recursive: true });
        writeFileSync(join(folder, path), text);
      };
      const build = (): Record<string, unknown> =>
        byKey(parse(execFileSync("kustomize", ["build", join(folder, "fixes")], { encoding: "utf8" })));
      const safe = await check(TEXT, false);
      for (const { path, text } of safe.files) write(path, text);
      write("fixes/original.yaml", TEXT);
      expect(build()).toEqual(byKey(applyEdits(parse(TEXT), safe.edits)));
      write(
        "fixes/kustomization.yaml",
        "resources: [original.yaml]\ncomponents: [patches, unsafe-patches]\n",
      );
      expect(build()).toEqual(byKey(parse(fixedText)));
    },
  );
});
