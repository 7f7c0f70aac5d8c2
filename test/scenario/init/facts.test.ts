import { describe, expect, it } from "vitest";
import { Problems } from "../../../src/kube/read/problems.ts";
import { NO_FILES, withTexts } from "../../../src/kube/read/texts.ts";
import { clusterFacts, isSnapshot } from "../../../src/scenario/init/facts.ts";
import { dependenciesPart } from "../../../src/scenario/init/parts/dependencies.ts";
import { objectsOf, readSnapshot } from "../../kube/helpers.ts";

const workload = (kind: string, name: string, env = "[]") => `apiVersion: apps/v1
kind: ${kind}
metadata: { name: ${name} }
spec:
  replicas: 2
  selector: { matchLabels: { app: ${name} } }
  template:
    metadata: { labels: { app: ${name} } }
    spec: { containers: [{ name: main, image: example.com/${name}:1, env: ${env} }] }
---
apiVersion: v1
kind: Service
metadata: { name: ${name} }
spec: { selector: { app: ${name}${kind === "StatefulSet" ? ", ledger/state: writer" : ""} }, ports: [{ port: 80 }] }
`;

const PROFILE = `apiVersion: seatrial.dev/v1alpha1
kind: ApplicationProfile
metadata: { name: ledger }
spec:
  title: Ledger
  sources: []
  workloads: [{ image: /ledger$ }]
  rule: { serves: primary, primaryLabel: [ledger/state=writer] }
`;

describe("the facts about a cluster", () => {
  it("let a call reach a Service that selects the primary by a label of the user's profile", () => {
    const web = workload("Deployment", "web", "[{ name: LEDGER_URL, value: 'http://ledger:80' }]");
    const input = readSnapshot(`${web}---\n${workload("StatefulSet", "ledger")}`, "a.yaml", new Problems());
    const from = withTexts(NO_FILES, "", [{ path: "p.yaml", text: PROFILE }]);
    const callsWith = (profiles: string[]) =>
      dependenciesPart(clusterFacts(input, { cluster: { applications: { detect: true, profiles } }, from }))
        .spec?.workload?.calls;
    expect(callsWith(["p.yaml"])).toEqual([{ from: "deployment/default/web", to: "default/ledger" }]);
    expect(callsWith([])).toBeUndefined();
  });

  it.each([
    ["runs on one of the Nodes", "a", "Running", true],
    ["only names one of the Nodes", "a", "Pending", false],
    ["runs on an unlisted node", "b", "Running", false],
  ])("tell a snapshot from manifests if a pod %s", (_, node, phase, expected) => {
    const objects =
      objectsOf(`{ apiVersion: v1, kind: Node, metadata: { name: a }, status: { allocatable: { cpu: "1", memory: 1Gi, pods: "9" } } }
---
apiVersion: v1
kind: Pod
metadata: { name: p }
spec: { nodeName: ${node}, containers: [{ name: c, image: c }] }
status: { phase: ${phase} }`);
    expect(isSnapshot(objects)).toBe(expected);
  });
});
