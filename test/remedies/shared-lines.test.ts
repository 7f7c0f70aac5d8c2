/** The patch and the price of changes that edit the same line of a file, or that build on each other. */
import { expect, it } from "vitest";
import { listedChanges, withShares } from "../../src/app/experiments/listed-changes.ts";
import { ChangeSet } from "../../src/remedies/fixes/change-set.ts";
import type { DiagnosedNeed, Proposal } from "../../src/remedies/fixes/fix.ts";
import { describedChanges } from "../../src/remedies/improvements/described-changes.ts";
import { itemsAt } from "../../src/remedies/workloads/remedy.ts";
import { partly } from "../hand-made.ts";
import { deployment, HEAD, Project, service, set, WEB } from "./patch/project.ts";

const SCENARIO = `${HEAD}  horizon: 30m
  controlPlane: { managed: true }
  topology:
    regions:
      - name: eu
        zones: [{ name: a, nodePools: [{ name: apps, count: 2, price: 1, allocatable: { cpu: 8, memory: 32Gi } }] }]
  workload:
    manifests: [web.yaml]
    traffic: [{ service: default/web, from: { eu: 100/s } }]
    load:
      - { of: deployment/default/web, busy: 50% }
`;
const ZONE = ["topology", "regions", 0, "zones", 0];

/** Like most fixes of a list, it writes the whole list again. */
const pool =
  (name: string, count: number): Proposal =>
  ({ files }) => {
    const pools = itemsAt(files.field([...ZONE, "nodePools"]), []);
    const nodePools = [...pools, { ...pools[0], name, count }];
    return { of: name, summary: "a pool", edits: files.set(ZONE, { nodePools }), caveats: [] };
  };

async function listOf(...proposals: readonly Proposal[]) {
  const project = new Project({
    "scenario.yaml": SCENARIO,
    "web.yaml": `${deployment("web")}---\n${service("web")}`,
  });
  const original = new ChangeSet(await project.open());
  const wanted = partly<DiagnosedNeed>({ fix: "claim", subject: "deployment/default/web" });
  const solution = proposals.reduce((changes, next) => changes.with(wanted, [next]) ?? changes, original);
  const listed = listedChanges(solution);
  const { model } = (await original.files.compile()).compiled;
  return withShares(describedChanges(listed.changes, solution.files), listed, model);
}

it("gives each of two changes of one line only its own edit and its own price", async () => {
  const changes = await listOf(pool("first", 1), pool("second", 2));
  // A month has 730 hours.
  expect(changes.map(({ price }) => price)).toEqual([730, 1460]);
  expect(changes.map(({ patch }) => patch?.match(/first|second/g))).toEqual([["first"], ["second"]]);
});

it("names the change without which another cannot be made", async () => {
  const dependent: Proposal = (situation) =>
    situation.files.field([...ZONE, "nodePools", 1]) ? pool("second", 2)(situation) : undefined;
  const changes = await listOf(pool("first", 1), dependent, pool("third", 1));
  expect(changes.map(({ needs }) => needs)).toEqual([undefined, [0], undefined]);
});

it("lists the restated load with the change of the replicas, and explains it in the file", async () => {
  const scale: Proposal = () => ({
    summary: "3 pods",
    edits: [set(WEB, ["spec", "replicas"], 3)],
    caveats: [],
  });
  const [nodes, replicas] = await listOf(pool("first", 1), scale);
  expect([nodes?.restatesLoad, replicas?.restatesLoad]).toEqual([undefined, true]);
  expect(replicas?.edits.map(({ path }) => path.at(-1))).toEqual(["replicas", "load"]);
  expect(replicas?.patch).toMatch(/^\+ {6}# .*busy.*\n\+ {6}- .*cpu: 10ms/m);
  expect(nodes?.patch).not.toContain("10ms");
});
