/** Tests diagnoses.csv, and the diagnoses on the first screen that test/answers does not show. */
import { join } from "node:path";
import { parse } from "csv-parse/sync";
import { afterAll, expect, it } from "vitest";
import { ROOT, Workspace } from "./harness.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

async function diagnose(...args: string[]) {
  const { code, stdout } = await workspace.inFolder(...args, "--out", "out");
  const rows: Record<string, string>[] = parse(workspace.read("out/diagnoses.csv"), { columns: true });
  expect([code, stdout]).toEqual([0, expect.stringMatching(/^WARN/)]);
  return { stdout, rows };
}

function etcdStudy(spec: string): string {
  const head = `apiVersion: seatrial.dev/v1alpha1
kind: EtcdStudy
metadata: { name: trial }
spec:
  replications: 1
  network: { zones: [a, b, c], betweenZones: { oneWay: 1ms } }`;
  return workspace.write("study.yaml", head + spec);
}

/** The paragraphs of a screen that mention `term`. A paragraph continues in its indented lines. */
function paragraphsWith(term: string, screen: string): string[] {
  return screen
    .split(/\n(?! )/)
    .map((paragraph) => paragraph.replace(/\s+/g, " "))
    .filter((paragraph) => paragraph.includes(term));
}

it("names the failure without which a rollout would finish", async () => {
  const scenario = join(ROOT, "test/answers/run/lost-node-blocks-a-rollout/scenario.yaml");
  const { rows } = await diagnose("run", scenario);
  expect(rows.find(({ state }) => state === "rollOut")).toMatchObject({
    failures: "power-node-a-w-2",
    alsoWithoutFailures: "false",
    warns: "true",
    untilSeconds: "",
  });
});

it("says that etcd's database is full because nothing compacts it", async () => {
  const study = etcdStudy(`
  horizon: 1m
  members: { a: 1, b: 1, c: 1 }
  etcd: { quota: 100Mi }
  clients: [{ name: api, zone: a, every: 200ms, valueSize: 1Mi }]`);
  const { stdout, rows } = await diagnose("etcd", study);
  expect(rows[0]).toMatchObject({ cell: "base", of: "etcd", state: "noSpace", cause: "databaseFull" });
  expect(paragraphsWith("NOSPACE", stdout)).toMatchSnapshot();
});

it("names the event that raised etcd's quorum, and the one that the strict check refused", async () => {
  const study = etcdStudy(`
  horizon: 14m
  members:
    - { name: m1, zone: a }
    - { name: m2, zone: b }
    - { name: m3, zone: c }
    - { name: new, zone: c, joinsLater: true }
  clients: [{ name: api, zone: a, pause: 400ms }]
  events:
    - { name: dies, kind: power, scope: { member: m3 }, at: 30s }
    - { name: cannot-join, kind: isolate, scope: { member: new }, at: 50s }
    - { name: add, kind: addMember, scope: { member: new }, at: 10m }
    - { name: remove, kind: removeMember, scope: { member: m3 }, at: 12m }
  vary:
    spec.etcd.strictReconfigCheck: [false, true]`);
  const { stdout } = await diagnose("etcd", study, "--details");
  expect(stdout.split("\n\n")[0]).toMatch(/With strictReconfigCheck=false,\s+etcd/);
  const paragraphs = paragraphsWith("event ", stdout);
  expect(paragraphs.join("\n")).toMatch(
    /=false: .* 10m .*event add.*3 of 4.*event remove .* 12m .*=true: .*event add .* 2m/s,
  );
  expect(paragraphs).toMatchSnapshot();
});
