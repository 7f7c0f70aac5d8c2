import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { CheckReview } from "../../../src/base/check/review.ts";
import { configText } from "../../report/check/results.ts";
import { Workspace } from "./harness.ts";

const LEDGER = `apiVersion: apps/v1
kind: StatefulSet
metadata: { name: ledger }
spec:
  replicas: 2
  selector: { matchLabels: { app: ledger } }
  template:
    metadata: { labels: { app: ledger } }
    spec:
      containers: [{ name: ledger, image: example.com/ledger:1, env: [{ name: LEDGER_PEERS, value: hunter2 }] }]
---
apiVersion: v1
kind: Service
metadata: { name: ledger }
spec: { selector: { app: ledger }, ports: [{ port: 80 }] }
`;

const PROFILE = `apiVersion: seatrial.dev/v1alpha1
kind: ApplicationProfile
metadata: { name: ledger }
spec:
  title: Ledger
  sources: []
  workloads: [{ image: /ledger$, when: [^LEDGER_PEERS=] }]
  rule: { serves: majority, detection: 3s }
`;

const SCHEDULER = `apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
podMaxBackoffSeconds: 7
extenders: [{ urlPrefix: https://extender.example.com, tlsConfig: { keyData: hunter2 } }]
`;

const SETTINGS = configText(`  applications:
    profiles: [../shared/p.yaml]
  controlPlane:
    managed: true
    scheduler: { configuration: ../shared/scheduler.yaml }
  topology:
    prices: ../shared/prices.csv
    regions:
      - name: eu
        zones:
          - { name: a, nodePools: &pools [{ name: nodes, count: 1, instanceType: m5.large }] }
          - { name: b, nodePools: *pools }
          - { name: c, nodePools: *pools }`);

let workspace: Workspace;

beforeEach(() => {
  workspace = new Workspace();
  workspace.write("k8s/ledger.yaml", LEDGER);
  workspace.write("k8s/seatrial.yaml", SETTINGS);
  workspace.write("shared/p.yaml", PROFILE);
  workspace.write("shared/scheduler.yaml", SCHEDULER);
  workspace.write("shared/prices.csv", "type,price\nm5.large,0.1\n");
});
afterEach(() => workspace.remove());

describe("the files that seatrial.yaml refers to", () => {
  it("keep a fix from adding a pod to a single instance that a profile limits", async () => {
    workspace.write(
      "k8s/ledger.yaml",
      LEDGER.replace("StatefulSet", "Deployment").replace("replicas: 2", "replicas: 1"),
    );
    workspace.write(
      "shared/p.yaml",
      PROFILE.replace("when: [^LEDGER_PEERS=]", "deployment: true, onlyOne: It has one licence."),
    );
    const { stdout } = await workspace.inProcess("check", "k8s", "--format", "json", "--out", "out");
    const finding = (JSON.parse(stdout) as CheckReview).findings.find(
      ({ rule }) => rule === "single-replica",
    );
    expect(finding?.fix?.summary).toBe("tolerationSeconds 300 -> 30");
  });

  it("reach the trials and the replays, without their credentials", async () => {
    const args = ["check", "k8s", "--format", "json", "--workers", "0", "--out", "out", "--no-fixes"];
    const { stdout, stderr } = await workspace.inProcess(...args);
    expect(stdout, stderr).not.toBe("");
    const { findings, files } = JSON.parse(stdout) as CheckReview & { readonly files: string[] };
    const scenario = `out/${findings.find(({ rule }) => rule === "quorum-size")?.scenario}`;
    expect(workspace.read(scenario)).toContain("podMaxBackoffSeconds: 7");
    expect(files).toContainEqual(expect.stringMatching(/profiles\/1\.yaml$/));
    expect(files.filter((file) => workspace.read(`out/${file}`).includes("hunter2"))).toEqual([]);

    workspace.write("shared/p.yaml", "");
    const replay = await workspace.inProcess("run", scenario, "--workers", "0", "--out", "replay");
    expect(replay.code, replay.stderr).toBe(0);
    expect(replay.stdout).toContain("StatefulSet ledger had no quorum");
  });

  it("let --fix add a member to an application that only the user's profile knows", async () => {
    const args = ["check", "k8s", "--fix", "--unsafe-fixes", "--workers", "0", "--out", "out"];
    const { code, stdout, stderr } = await workspace.inProcess(...args);
    expect(workspace.read("k8s/ledger.yaml"), stdout + stderr).toContain("replicas: 3");
    expect(code).toBe(0);
  });

  it("are reported with the line of each error", async () => {
    workspace.write("shared/p.yaml", PROFILE.replace("majority", "most"));
    workspace.write(
      "k8s/seatrial.yaml",
      SETTINGS.replace("p.yaml", "p.yaml, missing.yaml").replace("prices.csv", "price.csv"),
    );
    const { code, stderr } = await workspace.inProcess("check", "k8s", "--workers", "0", "--out", "out");
    expect(code).toBe(2);
    expect(stderr).toMatch(/shared\/p\.yaml:8:\d+: .*spec\.rule\.serves/);
    expect(stderr).toMatch(/k8s\/seatrial\.yaml:5:\d+: .*spec\.applications\.profiles\[1\].*missing\.yaml/);
    expect(stderr).toMatch(/k8s\/seatrial\.yaml:10:\d+: .*spec\.topology\.prices/);
  });
});
