/** The work by hand for a workload with one pod, and the division of a solution into its patch and that work. */
import { afterAll, describe, expect, it } from "vitest";
import { INVALID_CANDIDATE } from "../../src/assessment/fixes/flaws.ts";
import { measureWorkByHand } from "../../src/assessment/fixes/work-by-hand.ts";
import { present } from "../../src/base/assert.ts";
import { ChangeSet, changeText } from "../../src/remedies/fixes/change-set.ts";
import type { DiagnosedNeed, Proposal } from "../../src/remedies/fixes/fix.ts";
import type { FixName } from "../../src/remedies/list/remedy.ts";
import { fixFiles } from "../../src/remedies/patch/fix-files.ts";
import { Workspace } from "../app/cli/harness.ts";
import { partly } from "../hand-made.ts";
import { DEPLOYMENT, deployment, VOLUMES } from "./one-pod-cases.ts";
import { candidatesIn, openedIn } from "./situations.ts";
import { container, DB, lost, rpo, scenario, statefulSet } from "./store-designs.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

type Fields = Record<string, unknown>;
const POSTGRES = deployment(container("postgres:17"), VOLUMES["a claim"]);

async function tried(fix: FixName, objects: readonly Fields[], spec: Fields = {}, subject = DEPLOYMENT) {
  const text = scenario(objects, { ...lost({ centre: "a" }), ...spec });
  const { candidates, obstacles } = await candidatesIn(workspace, text, { fix, subject });
  return { candidates: candidates.map(({ candidate }) => candidate), obstacles };
}

async function replicated(objects: readonly Fields[], spec?: Fields, subject?: string) {
  const candidate = present(
    (await tried("replicatedStore", objects, spec, subject)).candidates[0],
    "it applies",
  );
  return { candidate, ...(await candidate.files.compile()) };
}

describe("a database with one pod", () => {
  it.each([
    ["postgres:17", "a claim", "patroni"],
    ["bitnami/postgresql:16", "an emptyDir", "patroni"],
    ["mariadb:11", "a claim", "galera"],
    ["mongo:7", "no volume", "mongodb"],
    ["redis:7", "an emptyDir", "redis-sentinel"],
    ["rabbitmq:4-management", "no volume", "rabbitmq"],
  ] as const)(
    "of %s with %s gets three members of %s, each with a volume",
    async (image, volume, profile) => {
      const { candidate, compiled } = await replicated(deployment(container(image), VOLUMES[volume]));
      expect(compiled.model.applications).toMatchObject([
        { profile, members: [{ workload: DB, replicas: 3, storage: "volume" }], services: [{ name: "db" }] },
      ]);
      expect(candidate.withoutWorkByHand().files.edits).toEqual([]);
    },
  );

  it("is recognised by its port, and its Service follows the primary", async () => {
    const own = container("example/orders-db:1", {}, { ports: [{ containerPort: 5432 }] });
    const { compiled } = await replicated(statefulSet(1, [own]), {}, DB);
    expect(compiled.model.applications?.[0]?.services).toMatchObject([{ endpoints: "primaryLabel" }]);
  });

  it("stays a cache", async () => {
    const { compiled } = await replicated(deployment(container("redis:7"), undefined));
    expect(compiled.model.applications?.[0]?.isCache).toBe(true);
  });

  it("keeps its objectives, failures and rollouts as a StatefulSet", async () => {
    const { candidate } = await replicated(POSTGRES, {
      objectives: [rpo("1s", DEPLOYMENT)],
      failures: [{ name: "lost", kind: "power", scope: { nodeOf: DEPLOYMENT }, at: "5m" }],
      workload: { rollouts: [{ at: "4m", deployment: "shop/db", change: "template" }] },
    });
    expect(candidate.files.field([])).toMatchObject({
      objectives: [rpo("1s", DB)],
      failures: [{ scope: { nodeOf: DB } }],
      workload: { rollouts: [{ statefulSet: "shop/db" }] },
    });
  });

  it("stays as it is if a pattern would no longer match it", async () => {
    const objectives = [rpo("1s", "deployment/shop/*")];
    expect(await tried("replicatedStore", POSTGRES, { objectives })).toEqual({
      candidates: [],
      obstacles: [expect.stringContaining('changes what "deployment/shop/*" matches')],
    });
  });

  it.each([
    ["a client", deployment(container("bitnami/postgres-exporter:1"), undefined), DEPLOYMENT],
    ["an unknown product", deployment(container("example/wiki:1"), VOLUMES["a claim"]), DEPLOYMENT],
    ["several pods", statefulSet(2, [container("postgres:17")]), DB],
  ])("is not confused with %s", async (_, objects, subject) => {
    expect((await tried("replicatedStore", objects, {}, subject)).candidates).toEqual([]);
  });
});

it.each([
  [{}, ["a ReadWriteMany file system", "disks"]],
  [{ DATABASE: "sqlite:///data/wiki.db" }, ["disks"]],
])("the data of an application with the variables %j can move to %j", async (env, kinds) => {
  const { candidates } = await tried(
    "spanningStorage",
    deployment(container("wiki:1", env), VOLUMES["a claim"]),
  );
  expect(candidates.flatMap((candidate) => candidate.shown().map(changeText))).toEqual(
    kinds.map((kind) => `By hand for shop/db: move its data to ${kind} with replicas in 3 zones`),
  );
  for (const { files } of candidates)
    expect((await files.compile()).compiled.model.storage).toMatchObject([{ workloads: [DEPLOYMENT] }]);
});

describe("the patch of a solution with work by hand", () => {
  const setting =
    (name: string, isWorkByHand = false): Proposal =>
    ({ files }) => ({
      summary: name,
      edits: files.set(["longhorn", "shareManagerNodeSelector"], { [name]: "yes" }),
      caveats: [],
      ...(isWorkByHand && { isWorkByHand }),
    });

  /** A candidate with the setting `needy` is invalid without the work by hand. */
  async function divided(...proposals: readonly Proposal[]) {
    const original = new ChangeSet(await openedIn(workspace, scenario(POSTGRES)));
    const wanted = partly<DiagnosedNeed>({ fix: "claim", subject: DEPLOYMENT });
    const solution = proposals.reduce(
      (changes, proposal) => changes.with(wanted, [proposal]) ?? changes,
      original,
    );
    const { patched, changes } = await measureWorkByHand(solution, [], async ({ key }) => ({
      flaws: key.includes("needy") && !key.includes("standby") ? [INVALID_CANDIDATE] : [],
    }));
    return {
      texts: changes.map(({ change }) => changeText(change)),
      ...fixFiles(solution.files, patched.files),
    };
  }

  it("lacks that work, which fixed.yaml has", async () => {
    const { texts, patch, scenario: fixed } = await divided(setting("standby", true), setting("harmless"));
    expect(texts).toEqual(["harmless", "By hand: standby"]);
    expect([patch.includes("harmless"), patch.includes("standby")]).toEqual([true, false]);
    expect(fixed.scenario.spec.longhorn?.shareManagerNodeSelector).toEqual({
      standby: "yes",
      harmless: "yes",
    });
  });

  it("also lacks a change that does harm without that work", async () => {
    const { texts, patch } = await divided(setting("needy"), setting("harmless"), setting("standby", true));
    expect(texts).toEqual(["harmless", "By hand: needy", "By hand: standby"]);
    expect(patch).not.toContain("needy");
  });
});
