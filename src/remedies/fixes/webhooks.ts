/** The remedy for an admission webhook that rejects the replacements of its own pods. */

import { isDeepEqual } from "../../base/units/plain-data.ts";
import { calledWebhooks, NAMESPACE_NAME } from "../../kube/rules/pod-webhooks.ts";
import { manifestKey } from "../manifests/edits.ts";
import { itemsAt, setMembers } from "../workloads/remedy.ts";
import { changeOf, defineFixes, type Proposal, RANK, type Situation } from "./fix.ts";
import { BEFORE } from "./manual-steps.ts";
import { OWN_MANIFESTS } from "./workloads.ts";

export const FIXES = defineFixes({
  exemptWebhook: { rank: RANK.setting, alternatives: [[exemptWebhook]] },
});

/** Kubernetes' guide to dynamic admission control recommends this under "Avoiding deadlocks in self-hosted webhooks". */
function exemptWebhook({ files, model, root }: Situation): ReturnType<Proposal> {
  if (root?.kind !== "webhook") return undefined;
  if (!files.canEditManifests) return OWN_MANIFESTS;
  const { configuration, service } =
    calledWebhooks(model.objects).find(({ webhook }) => webhook.name === root.webhook) ?? {};
  if (configuration === undefined || service === undefined) return undefined;
  const source = files
    .manifests()
    .written.get(
      manifestKey("admissionregistration.k8s.io", configuration.kind, "", configuration.metadata.name),
    );
  const index = itemsAt(source?.manifest, ["webhooks"]).findIndex(({ name }) => name === root.webhook);
  if (source === undefined || index < 0) return undefined;
  const selector = ["webhooks", index, "namespaceSelector"];
  const written = itemsAt(source.manifest, [...selector, "matchExpressions"]);
  const exemption = { key: NAMESPACE_NAME, operator: "NotIn", values: [service.namespace] };
  const matchExpressions = [...written.filter((one) => !isDeepEqual(one, exemption)), exemption];
  const change = changeOf(
    `a namespaceSelector that exempts ${service.namespace}`,
    setMembers(source, selector, { matchExpressions }),
    `The webhook no longer sees any object in ${service.namespace}.`,
  );
  const step = `${BEFORE} move the workloads that the webhook ${root.webhook} must see out of the namespace ${service.namespace}, and keep them out.`;
  return change && { ...change, of: root.webhook, manualSteps: [step] };
}
