/** Reads a pod's references to ResourceClaims. The report page bundles the pod reader, so this must not import CEL. */
import type { Pod, PodSpec } from "../../api/pods.ts";
import type { Field } from "../field.ts";
import { expectOneOf } from "./device-fields.ts";

export function readPodResourceClaims(spec: Field): Pick<PodSpec, "resourceClaims"> {
  const resourceClaims = spec
    .at("resourceClaims")
    .list()
    .map((entry) => {
      // Before Kubernetes 1.31, the two names were below `source`.
      const names = entry.at("source").present ? entry.at("source") : entry;
      expectOneOf(names, ["resourceClaimName", "resourceClaimTemplateName"]);
      const name = entry.at("name").string();
      const claim = names.at("resourceClaimName").stringOr("");
      return claim === ""
        ? ({
            name,
            source: "ResourceClaimTemplate",
            sourceName: names.at("resourceClaimTemplateName").stringOr(""),
          } as const)
        : ({ name, source: "ResourceClaim", sourceName: claim } as const);
    });
  return resourceClaims.length === 0 ? {} : { resourceClaims };
}

export function readGeneratedClaims(status: Field): Pick<Pod["status"], "generatedClaims"> {
  const entries = status
    .at("resourceClaimStatuses")
    .list()
    .map((entry) => [entry.at("name").string(), entry.at("resourceClaimName").stringOr("")]);
  const extended = status.in("extendedResourceClaimStatus", "resourceClaimName").stringOr("");
  if (extended !== "") entries.push(["", extended]);
  return entries.length === 0 ? {} : { generatedClaims: Object.fromEntries(entries) };
}
