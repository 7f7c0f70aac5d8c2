/** Finds the waits of init containers that a reduced copy has to name, because it lacks their commands. */
import type { Snapshot } from "../../kube/read/snapshot.ts";
import { isWorkload } from "../../kube/rules/workload-kinds.ts";
import { waitsIn } from "../evidence/init-waits.ts";
import type { InitWait } from "../evidence/named-services.ts";
import { serviceGraph } from "../evidence/service-graph.ts";
import { applicationsIn } from "./facts.ts";

export function waitsToCopy({
  objects,
  configuration,
}: Pick<Snapshot, "objects" | "configuration">): InitWait[] {
  const hasInitContainers = objects.some(
    (one) => isWorkload(one) && one.template.spec.initContainers.length > 0,
  );
  if (configuration === undefined || !hasInitContainers) return [];
  const applications = applicationsIn(objects, configuration, {
    cluster: { applications: { detect: true } },
  });
  return waitsIn(serviceGraph(objects, configuration, applications), configuration);
}
