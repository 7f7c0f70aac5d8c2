/**
 * Reads from ordinary runs whether a drain, a rollout and a scale-up finish. These runs share no code with the test that the
 * search for fixes makes.
 */
import { parse as parseCsv } from "csv-parse/sync";
import { parse, stringify } from "yaml";
import type { Workspace } from "../app/cli/harness.ts";
import type { OperatedWorkload } from "../remedies/operated-clusters.ts";

type Row = Readonly<Record<string, string>>;

const BEGIN_SECONDS = 180;

/** Runs the scenario with these fields instead of its failures. Returns the pods that exist at the end. */
async function podsAtEnd(workspace: Workspace, fields: object, workload: object = {}): Promise<Row[]> {
  const { spec, ...head } = parse(workspace.read("scenario.yaml"));
  const changed = { failures: [], objectives: [], ...fields, workload: { ...spec.workload, ...workload } };
  workspace.write("operation.yaml", stringify({ ...head, spec: { ...spec, ...changed } }));
  const flags = ["--no-challenge", "--workers", "0", "--out", "operation"];
  const { code, stderr } = await workspace.inFolder("run", "operation.yaml", ...flags);
  if (code > 1) throw new Error(stderr);
  const rows: Row[] = parseCsv(workspace.read("operation/pods.csv"), { columns: true });
  return rows.filter(({ endedSeconds }) => endedSeconds === "");
}

/** Returns the names of the operations that finish with the workspace's scenario.yaml. */
export async function finishingOperations(
  workspace: Workspace,
  workloads: readonly OperatedWorkload[],
): Promise<Set<string>> {
  const at = `${BEGIN_SECONDS}s`;
  const finishing = new Set(workloads.map(({ name }) => `drain of ${name}`));
  const podsOf = (name: string, pods: readonly Row[]): Row[] =>
    pods.filter(({ workload }) => workload === `deployment/default/${name}`);
  for (const node of new Set((await podsAtEnd(workspace, {})).flatMap((pod) => pod.node || []))) {
    const pods = await podsAtEnd(workspace, {
      failures: [{ name: "drain", kind: "drain", scope: { node }, at }],
    });
    for (const { name } of workloads)
      if (podsOf(name, pods).some((pod) => pod.node === node)) finishing.delete(`drain of ${name}`);
  }
  for (const { name, maximum } of workloads) {
    const after = async (change: unknown): Promise<Row[]> =>
      podsOf(
        name,
        await podsAtEnd(workspace, {}, { rollouts: [{ at, deployment: `default/${name}`, change }] }),
      );
    const isNew = ({ createdSeconds, node }: Row): boolean =>
      Number(createdSeconds) >= BEGIN_SECONDS && node !== "";
    if ((await after("template")).every(isNew)) finishing.add(`rollout of ${name}`);
    if (maximum && (await after({ replicas: maximum })).filter(({ node }) => node !== "").length === maximum)
      finishing.add(`scaling of ${name}`);
  }
  return finishing;
}
