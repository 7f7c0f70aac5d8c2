/** The schema of `spec.external`: the services outside the cluster on which workloads depend. */
import { z } from "zod";
import { EXTERNAL_PRESETS } from "../external/presets.ts";
import { oneOf, optional } from "../fields.ts";
import { duration, name, namespacedName } from "../scalars.ts";
import { placedStore } from "./placed-store.ts";

const PRESET_NAMES: string = Object.keys(EXTERNAL_PRESETS).join("`, `");

export const externalService = z.strictObject({
  name: name.describe("Results, objectives, `spec.data` and runbooks refer to it as `external/NAME`."),
  service: optional(
    namespacedName,
    "The Service through which calls and traffic reach it: one of type ExternalName, or one without a selector. It is created if the manifests lack it. Default: `name`, in the namespace `default`.",
  ),
  preset: optional(
    name,
    `A product whose settings are the defaults: \`${PRESET_NAMES}\`. Without one, \`failover\` is required, and \`election\` is \`quorum\` with a witness and otherwise \`provider\`.`,
  ),
  price: optional(z.number().min(0), "The hourly price of the whole service.", 0),
  ...placedStore.shape,
  dnsTtl: optional(
    duration,
    "How long callers keep using the old address after the primary has moved. Default: that of the preset, or the longer DNS cache that the manifests give the callers' JVMs. Without a preset, the address stays.",
  ),
  formerPrimary: optional(
    oneOf(["refuses", "reads"]),
    "What a former primary does with the connections that callers open during `dnsTtl`. With `reads`, keep-alive connections stay on it, and their writes fail. Default: `reads` for `aurora` and `rds-multi-az-cluster`, otherwise `refuses`.",
  ),
});

export type ExternalInput = z.infer<typeof externalService>;
