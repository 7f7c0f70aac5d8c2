/** Finds the waits of init containers and the hidden settings that a reduced copy has to name, because it lacks their fields. */
import type { Snapshot } from "../../kube/read/snapshot.ts";
import { isWorkload } from "../../kube/rules/workload-kinds.ts";
import { hiddenSettingsToCopy } from "../evidence/hidden-settings.ts";
import { waitsIn } from "../evidence/init-waits.ts";
import type { CopiedEvidence, InitWait } from "../evidence/named-services.ts";
import { serviceGraph } from "../evidence/service-graph.ts";
import { applicationsIn } from "./facts.ts";

type Original = Pick<Snapshot, "objects" | "configuration">;

export function evidenceToCopy(original: Original): CopiedEvidence[] {
  return [...waitsToCopy(original), ...hiddenSettingsToCopy(original.objects, original.configuration)];
}

function waitsToCopy({ objects, configuration }: Original): InitWait[] {
  const hasInitContainers = objects.some(
    (one) => isWorkload(one) && one.template.spec.initContainers.length > 0,
  );
  if (configuration === undefined || !hasInitContainers) return [];
  const applications = applicationsIn(objects, configuration, {
    cluster: { applications: { detect: true } },
  });
  return waitsIn(serviceGraph(objects, configuration, applications), configuration);
}
