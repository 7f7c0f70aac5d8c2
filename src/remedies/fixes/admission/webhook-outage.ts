/** Fixes for an admission webhook that rejects the pods of other workloads while it is down. */
import { calledWebhooks } from "../../../kube/rules/pod-webhooks.ts";
import { manifestKey } from "../../manifests/edits.ts";
import { questionFor } from "../../safety.ts";
import { candidatesOf } from "../../workloads/candidates.ts";
import { itemsAt, setMembers } from "../../workloads/remedy.ts";
import { defineFixes, type Proposal, RANK, type Situation } from "../fix.ts";
import { OWN_MANIFESTS, ofManifests } from "../workloads.ts";

export const FIXES = defineFixes({
  webhookReplicas: {
    rank: RANK.setting,
    alternatives: ofManifests(...candidatesOf("replicas", "spread")).map(([first, ...others]) => [
      ofBackend(first),
      ...others.map(ofBackend),
    ]),
  },
  ignoreWebhook: { rank: RANK.costly, alternatives: [[ignoreWebhook]] },
});

function ignoreWebhook(situation: Situation): ReturnType<Proposal> {
  const { files } = situation;
  const found = webhookIn(situation);
  if (found === undefined) return undefined;
  if (!files.canEditManifests) return OWN_MANIFESTS;
  const { configuration, webhook, isMutating } = found;
  const key = manifestKey(
    "admissionregistration.k8s.io",
    configuration.kind,
    "",
    configuration.metadata.name,
  );
  const source = files.manifests().written.get(key);
  const index = itemsAt(source?.manifest, ["webhooks"]).findIndex(({ name }) => name === webhook.name);
  if (source === undefined || index < 0) return undefined;
  const omission = isMutating ? "without what it would add to them" : "without its check";
  return {
    of: webhook.name,
    summary: "failurePolicy Fail -> Ignore",
    edits: setMembers(source, ["webhooks", index], { failurePolicy: "Ignore" }),
    caveats: [`While the webhook is down, pods are admitted ${omission}.`],
    questions: [questionFor(`May pods start ${omission}?`, "Its failurePolicy forbids that.", true)],
  };
}

function webhookIn({ model, root }: Situation) {
  return calledWebhooks(model.objects).find(
    ({ webhook }) => root?.kind === "webhook" && webhook.name === root.webhook,
  );
}

/** Makes the proposal for the workload that serves the webhook, and not for the one whose pods it rejects. */
function ofBackend(proposal: Proposal): Proposal {
  return (situation) => {
    const { service } = webhookIn(situation) ?? {};
    const [subject] = service
      ? situation.files.manifests().backendsOf([`service/${service.namespace}/${service.name}`])
      : [];
    return subject === undefined ? undefined : proposal({ ...situation, subject });
  };
}
