/** test/app/cli/job.slow.test.ts runs the tasks of these jobs, and gives the manifests to a real API server. */
import { afterAll, expect, it } from "vitest";
import { parseAllDocuments } from "yaml";
import { deployment, PLACEMENT, Workspace } from "../app/cli/harness.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

async function jobWith(...flags: string[]): Promise<string> {
  workspace.write("pods.yaml", deployment(2));
  const file = workspace.write("scenario.yaml", PLACEMENT);
  const { code, stdout, stderr } = await workspace.inFolder("job", file, "--parts=2", ...flags);
  expect(code, stderr).toBe(0);
  return stdout;
}

it("a Kubernetes Job has an indexed pod for each shard", async () => {
  const objects = parseAllDocuments(await jobWith("--image=example/seatrial")).map((document) =>
    document.toJS(),
  );
  expect(objects.find(({ kind }) => kind === "Job").spec).toMatchObject({
    completionMode: "Indexed",
    completions: 2,
    template: { spec: { containers: [{ image: "example/seatrial" }] } },
  });
});

it("a Slurm job has an array task for each shard", async () => {
  expect(await jobWith("--on=slurm")).toMatch(/--array=1-2\b/);
});
