/** Finds the calls, the waits of init containers and the hidden settings that a reduced copy has to name, because it lacks their fields. */
import type { Snapshot } from "../../kube/read/snapshot.ts";
import { hiddenSettingsToCopy } from "../evidence/hidden-settings.ts";
import { inferCalls } from "../evidence/infer-calls.ts";
import { waitsIn } from "../evidence/init-waits.ts";
import type { CopiedEvidence } from "../evidence/named-services.ts";
import { serviceGraph } from "../evidence/service-graph.ts";
import { applicationsIn } from "./facts.ts";

type Original = Pick<Snapshot, "objects" | "configuration">;

export function evidenceToCopy({ objects, configuration }: Original): CopiedEvidence[] {
  if (configuration === undefined) return [];
  const applications = applicationsIn(objects, configuration, {
    cluster: { applications: { detect: true } },
  });
  const graph = serviceGraph(objects, configuration, applications);
  const { calls, forFeatures } = inferCalls(graph);
  return [
    ...calls,
    ...forFeatures,
    ...waitsIn(graph, configuration),
    ...hiddenSettingsToCopy(objects, configuration),
  ];
}
