/** Tests what the fixes write into a MariaDB. */
import { afterAll, describe, expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import type { FixName } from "../../../src/remedies/list/remedy.ts";
import { scaleTo } from "../../../src/remedies/workloads/scaling.ts";
import { Workspace } from "../../app/cli/harness.ts";
import { stepOf } from "../../check/fixes/applications.ts";
import { candidatesIn } from "../../remedies/situations.ts";
import { client, DB, scenario } from "../../remedies/store-designs.ts";
import { chartPart, cluster } from "./manifests.ts";

type Manifest = Readonly<Record<string, unknown>> & { readonly metadata?: object };

const workspace = new Workspace();
afterAll(() => workspace.remove());

function candidatesFor(fix: FixName, objects: readonly Manifest[]) {
  const inShop = objects.map((manifest) => ({
    ...manifest,
    metadata: { ...manifest.metadata, namespace: "shop" },
  }));
  return candidatesIn(workspace, scenario(inShop, { service: "db-primary" }), {
    fix,
    subject: DB,
    cause: { facts: {} },
  });
}

/** Applies the first alternative of a fix. */
async function fixed(fix: FixName, ...objects: Manifest[]) {
  const { candidates } = await candidatesFor(fix, objects);
  const { candidate, proposed } = present(candidates[0], "the fix applies");
  const change = present(proposed.get(0), "the first proposal applies");
  const fields = Object.fromEntries(
    change.edits.flatMap((edit) => (edit.op === "set" ? [[edit.path.at(-1), edit.value]] : [])),
  );
  return { change, fields, compiled: (await candidate.files.compile()).compiled };
}

it("a fix that adds replicas says that the operator needs a backup to start them from", () => {
  const manifest = JSON.stringify(cluster("replication", {}, { replicas: 2 }));
  const { question } = stepOf((target) => scaleTo(target, 3), manifest, { name: "db" });
  expect(question?.detail).toContain("replication.replica.bootstrapFrom");
});

describe("the fix for lost writes", () => {
  it.each([{ semiSyncEnabled: false }, { semiSyncAckTimeout: "10s" }, { semiSyncWaitNoSlave: false }])(
    "makes a primary with %o wait for a replica without a limit",
    async (section) => {
      const { change, fields, compiled } = await fixed("syncReplication", cluster("replication", section));
      expect(fields).toMatchObject({ semiSyncEnabled: true, semiSyncAckTimeout: "720h" });
      expect(change.caveats.join()).toContain("a restarted replica");
      expect(compiled.model.applications?.[0]?.replication).toMatchObject({
        confirmations: 1,
        timeoutUs: Infinity,
      });
      expect(JSON.stringify(compiled.evidence)).not.toContain("semiSyncWaitNoSlave");
    },
  );

  it("does not apply to Galera", async () => {
    expect((await candidatesFor("syncReplication", [cluster("galera")])).candidates).toEqual([]);
  });
});

it.each([
  ["primary Service", client({ DB_HOST: "db" })],
  ["webhook", chartPart("mariadb-operator-webhook", "b")],
])("the correction of a setting names the %s", async (subject, manifest) => {
  const { change } = await fixed("storeSetting", cluster("replication"), manifest);
  expect(change.summary).toContain(subject);
});
