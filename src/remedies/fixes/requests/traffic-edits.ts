/** The settings of load balancers, proxies and meshes for which a fix asks. A product supplies them as `traffic` in its edits.ts. */
import type { EntryPointInput } from "../../../scenario/schema/entry-points.ts";
import type { Edit } from "../../manifests/edits.ts";
import type { EditedFiles } from "../files.ts";
import type { Change } from "../fix.ts";

/** Every product is asked, and returns undefined if the files do not show it. */
export interface TrafficEdits {
  /** The nodes that announce the address of the entry point `name` use BFD. `step` is what a person must do besides. */
  bfd?(
    files: EditedFiles,
    name: string,
  ): { readonly edits: readonly Edit[]; readonly step: string } | undefined;
  /** What the product needs for BFD, as a sentence. It is shown if the files do not show which product announces the address. */
  readonly bfdRequirement?: string;
  /** A proxy that only notices failed requests gives way to a load balancer with health checks. */
  activeChecks?(stated: Partial<EntryPointInput>): Pick<Change, "summary" | "caveats"> | undefined;
  /** A mesh ejects a failing pod of this Service for at most this long. `service` is a subject such as `service/shop/web`. */
  ejectionTime?(files: EditedFiles, service: string, seconds: number): Omit<Change, "caveats"> | undefined;
}
