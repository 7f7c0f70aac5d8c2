/** Points the Service of an external store at its primary. The manifests do not show that name, so people must look it up. */
import { parseNamespacedName, withNamespace } from "../../../base/metrics/subject.ts";
import { valueAt } from "../../../base/units/plain-data.ts";
import { nameText } from "../../../base/words.ts";
import { managedEndpointOf } from "../../../kube/read/managed-endpoints.ts";
import { manifestKey } from "../../manifests/edits.ts";
import { setMembers } from "../../workloads/remedy.ts";
import { defineFixes, eachOf, RANK } from "../fix.ts";
import { ofEntry } from "../placed-stores.ts";

const STAND_IN = "primary-endpoint.invalid";

const PRIMARY_ENDPOINT = eachOf(
  ofEntry(({ name = "", service = name }, { files, subject }) => {
    if (!files.canEditManifests) return undefined;
    const own = parseNamespacedName(withNamespace(service));
    const source = files.manifests().written.get(manifestKey("", "Service", own.namespace, own.name));
    const host = String(valueAt(source?.manifest, ["spec", "externalName"]));
    if (source === undefined || managedEndpointOf(host)?.leadsTo !== "instance") return undefined;
    return {
      of: nameText(subject),
      summary: "use the endpoint that follows its primary",
      edits: setMembers(source, ["spec"], { externalName: STAND_IN }),
      caveats: ["Callers use the new address only for new connections."],
      manualSteps: [
        `Set the externalName of Service ${own.namespace}/${own.name} to the cluster endpoint or primary endpoint.`,
      ],
      isWorkByHand: true,
    };
  }),
);

export const FIXES = defineFixes({
  primaryEndpoint: { rank: RANK.setting, alternatives: PRIMARY_ENDPOINT },
});
