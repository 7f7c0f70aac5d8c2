/**
 * Creates a disruption budget on a real control plane and asks its eviction API which pods may be evicted.
 */
import { manifestOf } from "../../../kube/api-server/cases.ts";
import { answerOf, type BudgetCase } from "./budgets.ts";
import { type FakeKubelets, send } from "./fake-kubelets.ts";

/**
 * How long to wait for the pods to become Ready. `SYNC_MS` is the wait for the disruption controller to sync.
 */
const START_MS = 6_000;
const SYNC_MS = 2_000;

const wait = (ms: number): Promise<void> => new Promise((done) => setTimeout(done, ms));

export async function recordBudget(
  server: string,
  nodes: FakeKubelets,
  namespace: string,
  one: BudgetCase,
): Promise<string> {
  const budgets = `${server}/apis/policy/v1/namespaces/${namespace}/poddisruptionbudgets`;
  await send(`${server}/api/v1/namespaces`, "POST", { metadata: { name: namespace } });
  const deployment = manifestOf(`Deployment {spec.replicas: ${one.pods}}`);
  await send(`${server}/apis/apps/v1/namespaces/${namespace}/deployments`, "POST", deployment);
  await wait(START_MS);
  await nodes.loseReadiness(namespace, one.pods - one.ready);
  await send(budgets, "POST", one.budget);
  await wait(SYNC_MS);
  const { status } = (await send(`${budgets}/web`, "GET")) as {
    readonly status: { readonly disruptionsAllowed: number };
  };
  const [unready, ready] = [nodes.podsOf(namespace, false)[0], nodes.podsOf(namespace, true)[0]];
  const isEvictable = async (name: string | undefined): Promise<boolean | undefined> => {
    if (name === undefined) return undefined;
    const eviction = {
      apiVersion: "policy/v1",
      kind: "Eviction",
      metadata: { name, namespace },
      deleteOptions: { dryRun: ["All"] },
    };
    const url = `${server}/api/v1/namespaces/${namespace}/pods/${name}/eviction`;
    return ((await send(url, "POST", eviction)) as { readonly status?: string }).status === "Success";
  };
  const answer = answerOf(status.disruptionsAllowed, await isEvictable(ready), await isEvictable(unready));
  await send(`${server}/api/v1/namespaces/${namespace}`, "DELETE");
  return answer;
}
