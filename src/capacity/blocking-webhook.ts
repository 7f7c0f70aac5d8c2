/** Finds the admission webhook that keeps lost pods from being replaced, and whether more nodes could change that. */
import type { Replication } from "../base/metrics/replication.ts";
import type { KubernetesObject } from "../kube/api/objects.ts";
import { ownersOf, PodIndex } from "../kube/rules/pod-index.ts";
import { podWebhooks } from "../kube/rules/pod-webhooks.ts";
import { subjectOf } from "../kube/rules/workload-kinds.ts";

export interface BlockingWebhook {
  readonly name: string;
  /**
   * The workload behind the webhook, if it had one pod and no replacement was created. That pod is lost with any number
   * of nodes. More nodes can help in the other cases, in which a replacement is Pending or several pods were lost together.
   */
  readonly singleReplica: string | undefined;
}

/** `stranded` are the workloads whose lost pods were not replaced in the run. */
export function blockingWebhook(
  { conditions = [], pods }: Replication,
  stranded: readonly string[],
  objects: readonly KubernetesObject[],
): BlockingWebhook | undefined {
  const name = conditions.find(
    ({ condition, of, untilUs }) => condition === "refused" && untilUs === null && stranded.includes(of),
  )?.detail;
  if (name === undefined) return undefined;
  const called = podWebhooks(objects).filter(({ webhook }) => webhook.name === name);
  const services = objects
    .filter((object) => object.kind === "Service")
    .filter(({ metadata }) =>
      called.some(
        ({ service }) => service.namespace === metadata.namespace && service.name === metadata.name,
      ),
    );
  const index = new PodIndex(objects);
  const backends = ownersOf(services.flatMap((service) => index.behind(service))).map(subjectOf);
  const created = pods.filter(({ workload }) => backends.includes(workload));
  return { name, singleReplica: created.length === 1 ? created[0]?.workload : undefined };
}
