/**
 * With OrderedReady, a StatefulSet creates a pod only when the previous one is Ready. If the probe of that pod needs the
 * other members, a store whose pods were all deleted never starts again.
 */

import { type Readiness, ROLES } from "../../../cluster/applications/rules/model.ts";
import { endsWithPod } from "../data-storage.ts";
import { type Finding, minorityOf, type SettingRow, type Store } from "./row.ts";

/** The probes of a product that succeed only when a pod has found other members. */
export interface PeerProbe {
  /** Matches the command, the path or the port of such a probe. */
  readonly pattern: RegExp;
  readonly source: string;
  /** What the probe can wait for. The first that applies counts. Without it, the probe needs a quorum. */
  waitsFor?(store: Store): readonly Readiness[];
}

export function orderedStartRow({ pattern, source, waitsFor }: PeerProbe): SettingRow {
  return {
    source,
    find: (store) =>
      (waitsFor?.(store) ?? ["quorum", "quorumAtStart"])
        .values()
        .map((readiness) => waiting(store, pattern, readiness))
        .find((finding) => finding !== false),
  };
}

/** Members without a volume have forgotten each other, and form a new cluster as they did at first. */
function waiting({ members, voters }: Store, probe: RegExp, readiness: Readiness): Finding | false {
  const kinds = readiness === "quorum" ? ["readinessProbe"] : ["readinessProbe", "startupProbe"];
  const isOrdered = members.some(({ role, workload }) => {
    const { object, replicas, reader } = workload;
    return (
      ROLES[role].votes &&
      replicas > 1 &&
      object.kind === "StatefulSet" &&
      object.podManagementPolicy === "OrderedReady" &&
      !endsWithPod(workload) &&
      reader.configuration.probesOf(object, kinds).some((line) => probe.test(line))
    );
  });
  return (
    isOrdered && {
      setting: "podManagementPolicy OrderedReady and a probe that needs its peers",
      effect: "its pods can wait for each other after a restart",
      harms: "requests",
      after: "deletion",
      tolerates: readiness === "peer" ? voters - 1 : minorityOf(voters),
      fact: { readiness },
      worse: { readiness },
    }
  );
}
