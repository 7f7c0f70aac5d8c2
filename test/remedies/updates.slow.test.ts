/**
 * Applies the edits of every fix as an update to a real kube-apiserver. It must refuse exactly the objects that a manual
 * step says it refuses, and accept those once the step is done.
 *
 * The API server does not check what an object refers to, so only the edited objects are sent. Each gets a name of its
 * own, which lets one kubectl command apply them all.
 */

import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { present } from "../../src/base/assert.ts";
import { isDeepEqual, mappingAt } from "../../src/base/units/plain-data.ts";
import { groupOf } from "../../src/kube/read/api-groups.ts";
import type { Mapping } from "../../src/kube/read/operators/manifest.ts";
import type { EditedFiles } from "../../src/remedies/fixes/files.ts";
import type { Change } from "../../src/remedies/fixes/fix.ts";
import type { ObjectChange } from "../../src/remedies/manifests/edits.ts";
import { Workspace } from "../app/cli/harness.ts";
import { type ApiServer, hasApiServer, START_TIMEOUT_MS, startApiServer } from "../real-api-server.ts";
import { FIX_CASES, FIX_NAMES } from "./fix-cases.ts";
import { candidatesIn } from "./situations.ts";

interface Update extends ObjectChange {
  readonly title: string;
  /** Whether a manual step says that the API server refuses it. */
  readonly isAnnounced: boolean;
}

describe.skipIf(!hasApiServer)("the edits of every fix", () => {
  let server: ApiServer;
  let updates: readonly Update[];
  beforeAll(async () => {
    server = await startApiServer();
    updates = await allUpdates();
  }, START_TIMEOUT_MS);
  afterAll(() => server?.stop());

  it("reach each kind of built-in object that a fix knows", () => {
    expect(new Set(updates.map(({ after }) => after.kind))).toEqual(
      new Set([
        ...[
          "Deployment",
          "StatefulSet",
          "DaemonSet",
          "Job",
          "HorizontalPodAutoscaler",
          "PodDisruptionBudget",
        ],
        ...[
          "NetworkPolicy",
          "PriorityClass",
          "Service",
          "ConfigMap",
          "StorageClass",
          "ValidatingWebhookConfiguration",
        ],
      ]),
    );
  });

  it.each([
    // kubectl then computes the same patch from its built-in types, instead of parsing the schema for each object.
    ["client", "--openapi-patch=false"],
    ["server", "--server-side"],
  ])("are accepted with %s-side apply, unless a manual step says that they are not", async (side, flag) => {
    const nameOf = (update: Update): string => `${side}-${updates.indexOf(update)}`;
    const kubectl = async (args: readonly string[], own: readonly Update[], version: keyof ObjectChange) => {
      const sent = own.filter((update) => update[version] !== undefined);
      const items = sent.map((update) => renamed(present(update[version], "it is sent"), nameOf(update)));
      const list = JSON.stringify({ apiVersion: "v1", kind: "List", items });
      const { stdout, stderr } = await server.kubectl([...args, "--output=name", "--filename=-"], list);
      return { refused: sent.filter((update) => !stdout.includes(`/${nameOf(update)}\n`)), stderr };
    };
    const titles = (own: readonly Update[]): string[] => own.map(({ title }) => title);
    const apply = ["apply", flag, "--validate=strict"];

    const created = await kubectl(apply, updates, "before");
    expect(titles(created.refused), created.stderr).toEqual([]);

    const { refused } = await kubectl(apply, updates, "after");
    expect.soft(titles(refused)).toEqual(titles(updates.filter(({ isAnnounced }) => isAnnounced)));

    // The other objects are applied again too, as with every later deployment.
    const deleted = await kubectl(["delete", "--wait=false"], refused, "before");
    expect(titles(deleted.refused), deleted.stderr).toEqual([]);
    const again = await kubectl(apply, updates, "after");
    expect(titles(again.refused), again.stderr).toEqual([]);
  });
});

/** Several fixes can make the same update, which is then listed once. */
async function allUpdates(): Promise<Update[]> {
  const workspace = new Workspace();
  const all: Update[] = [];
  try {
    // The edits of work by hand are never applied to a cluster.
    for (const fix of FIX_NAMES)
      for (const [title, { scenario, ...asked }] of Object.entries(FIX_CASES[fix]))
        for (const { candidate, index } of (await candidatesIn(workspace, scenario, { fix, ...asked }))
          .candidates)
          if (!candidate.hasWorkByHand())
            all.push(...updatesOf(`${fix} ${index} for ${title}`, candidate.files, candidate.shown()));
  } finally {
    workspace.remove();
  }
  const content = ({ title: _, ...rest }: Update): unknown => rest;
  return all.filter((update) => all.find((other) => isDeepEqual(content(other), content(update))) === update);
}

function updatesOf(title: string, files: EditedFiles, changes: readonly Change[]): Update[] {
  const steps = changes.flatMap(({ manualSteps = [] }) => manualSteps);
  return files
    .editedObjects()
    .filter(({ after }) => /^[a-z]*$|\.k8s\.io$/.test(groupOf(after.apiVersion)))
    .map((change) => {
      const { kind } = change.after;
      const { name } = mappingAt(change.after, "metadata");
      const refusal = new RegExp(`delete ${kind} (\\S+/)?${name}\\b.*The API server refuses`);
      return {
        ...change,
        title: `${title}: ${kind} ${name}`,
        isAnnounced: steps.some((one) => refusal.test(one)),
      };
    });
}

function renamed(manifest: Mapping, name: string): Mapping {
  return { ...manifest, metadata: { ...mappingAt(manifest, "metadata"), name, namespace: undefined } };
}
