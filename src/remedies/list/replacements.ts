/** The remedies for lost pods that are replaced too late, whether or not a request needs them. */
import { subjectText } from "../../base/words.ts";
import type { Expiry } from "../../outages/diagnosis/expiry.ts";
import { fix, type Remedies } from "./remedy.ts";

/** Returns the remedies for the step at which the replacement stood when its time ran out. */
export function replacementRemedies({ object, step }: Pick<Expiry, "object" | "step">): Remedies {
  // A StatefulSet does not replace a pod on an unreachable node even after its eviction, and a DaemonSet never does.
  if (object.startsWith("statefulset/") || object.startsWith("daemonset/")) return "";
  if (step !== "noticed" && step !== "tainted" && step !== "evicted") return "";
  return [step === "evicted" ? soonerEviction(subjectText(object)) : "", fix("gracePeriod")];
}

export function soonerEviction(workload: string): Remedies {
  return fix(
    "tolerations",
    `give ${workload} a short tolerationSeconds for node.kubernetes.io/unreachable, in place of any toleration of every taint, so that its lost pods are replaced`,
  );
}
