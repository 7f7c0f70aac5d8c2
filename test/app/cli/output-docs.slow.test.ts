/** Checks the reference of output files against the files that each kind of experiment writes. */
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { outputReference } from "../../docs/pages.ts";
import { deployment, PLACEMENT, Workspace } from "./harness.ts";

const page = outputReference();

const STUDY = `apiVersion: seatrial.dev/v1alpha1
kind: Study
metadata: { name: study }
spec:
  base: placement.yaml
  replications: 2
  vary: { myAxis: { path: spec.horizon, values: [1m, 2m] } }
  primary: { metric: podsReady }
  objectives: [{ metric: podsPendingAtEnd, atMost: 0 }]
`;

const ETCD_STUDY = `apiVersion: seatrial.dev/v1alpha1
kind: EtcdStudy
metadata: { name: etcd }
spec:
  horizon: 15s
  replications: 1
  network: { centres: [a] }
  members: { a: 3 }
`;

function layout(name: string): string {
  return `apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: ${name} }
spec:
  horizon: 2m
  replications: 1
  topology:
    sites:
      - name: metro
        centres: [{ name: a, nodePools: [{ name: web, count: 2, allocatable: { cpu: "4", memory: 8Gi } }] }]
  workload: { manifests: [pods.yaml] }
  failures: [{ kind: power, scope: { node: a-web-0 }, at: 1m }]
`;
}

let workspace: Workspace;
beforeAll(() => {
  workspace = new Workspace();
  workspace.write("pods.yaml", deployment(2));
  workspace.write("placement.yaml", PLACEMENT);
  workspace.write("study.yaml", STUDY);
  workspace.write("top.txt", "web-0 250m 100Mi\n");
  workspace.write("etcd.yaml", ETCD_STUDY);
  for (const name of ["one", "two"]) workspace.write(`${name}.yaml`, layout(name));
});
afterAll(() => workspace.remove());

describe("the reference of output files", () => {
  it.each([
    ["Files of a Study", ["run", "study.yaml"]],
    ["Files of an EtcdStudy", ["etcd", "etcd.yaml"]],
    ["Files of a layout comparison", ["compare", "one.yaml", "two.yaml"]],
    [
      "Files of a capacity plan",
      "plan one.yaml --growth 4% --months 2 --usage top.txt --no-simulate".split(" "),
    ],
  ])("names every file, column and manifest field under %s", async (heading, args) => {
    const { code, stderr } = await workspace.inFolder(...args, "--workers", "0", "--quiet", "--out", heading);
    expect([code, stderr]).toEqual([0, ""]);
    const chapter = sectionOf(page, `## ${heading}`);
    for (const file of workspace.list(heading)) {
      const text = workspace.read(`${heading}/${file}`);
      // A chapter does not repeat the columns of a file that a Scenario writes too, or those of objectives.csv.
      const shared =
        file === "objectives.csv"
          ? "## Objectives of variants"
          : `## \`${file === "primary.csv" ? "comparison.csv" : file}\``;
      const explained = chapter + sectionOf(page, shared);
      const missing = [file, ...fieldsOf(file, text)].filter((name) => !explained.includes(`\`${name}\``));
      expect(missing, file).toEqual([]);
    }
  });
});

function fieldsOf(file: string, text: string): string[] {
  if (file.endsWith(".json")) return Object.keys(JSON.parse(text));
  const columns = file.endsWith(".csv") ? (text.split("\n", 1)[0] ?? "").split(",") : [];
  return columns.filter((column) => column !== "myAxis" && column !== "a/web");
}

/** Returns the text from a heading to the next heading of the same level, or "" if there is no such heading. */
function sectionOf(text: string, heading: string): string {
  const [level] = heading.split(" ");
  return text.split(new RegExp(`^(?=${level} )`, "m")).find((part) => part.startsWith(`${heading}\n`)) ?? "";
}
