/**
 * Recognises the objects that `helm template` prints although they are no part of a running release. Sources:
 * https://helm.sh/docs/topics/charts_hooks/ and Argo CD's documentation of resource hooks.
 */
import { DURATION_ANNOTATION } from "../api/well-known.ts";
import type { Field } from "./field.ts";

/** The hooks that `helm install` and `helm upgrade` run. */
const RELEASE_HOOK = /install|upgrade/;
/** Many charts set up their application with a plain Job instead of a hook. */
const SETUP_NAME =
  /(?:^|-)(?:init|install|setup|bootstrap|schema|migrat(?:e|ions?)|provisioning|upgrade)(?:-|$)/;

const FINISHED = "(finished during the installation)";
export const SETUP_JOB = `Job ${FINISHED}`;

/**
 * Returns what to call the object in the list of ignored objects, or undefined if it is simulated. An object of
 * a running cluster, and one with a duration, is always simulated.
 */
export function transientKindOf(object: Field, kind: string): string | undefined {
  const metadata = object.at("metadata");
  const annotations = metadata.at("annotations");
  const hook = annotations.at("helm.sh/hook").value;
  const runsOnce = kind === "Job" || kind === "Pod";
  if ((hook === undefined && !runsOnce) || metadata.at("uid").present) return undefined;
  const ofTemplate = object.in("spec", "template", "metadata", "annotations");
  if ([annotations, ofTemplate].some((one) => one.at(DURATION_ANNOTATION).present)) return undefined;
  if (typeof hook === "string" && !RELEASE_HOOK.test(hook))
    return `${kind} (Helm ${hook.includes("test") ? "test" : "hook"})`;
  if (!runsOnce) return undefined;
  const labels = metadata.at("labels");
  const isOfChart =
    labels.at("helm.sh/chart").present || labels.at("app.kubernetes.io/managed-by").value === "Helm";
  const isSetup = kind === "Job" && isOfChart && SETUP_NAME.test(String(metadata.at("name").value));
  const isHook = typeof hook === "string" || annotations.at("argocd.argoproj.io/hook").present;
  return isHook || isSetup ? `${kind} ${FINISHED}` : undefined;
}
