import { sidecarIn } from "../../kube/read/mesh-proxies.ts";
import type { MeshFacet } from "../../scenario/compile/mesh-facet.ts";
import { DAPR } from "./sidecar.ts";

export const MESH: MeshFacet = {
  name: DAPR.name,
  assumptions: ({ all }) =>
    all.some(({ template }) => sidecarIn(template.spec, DAPR))
      ? ["Dapr's sidecar has only the resources in its annotations, and its control plane never fails"]
      : [],
};
