import { parseSubject } from "../../base/metrics/subject.ts";
import { valueAt } from "../../base/units/plain-data.ts";
import { SECOND } from "../../base/units/time.ts";
import { writtenObjects } from "../../remedies/fixes/entry-settings.ts";
import type { EditedFiles } from "../../remedies/fixes/files.ts";
import type { Change } from "../../remedies/fixes/fix.ts";
import type { ProductEdits } from "../../remedies/fixes/product-edits.ts";
import { setMembers } from "../../remedies/workloads/remedy.ts";
import { timerUs } from "../../scenario/evidence/manifests.ts";

const OUTLIER_DETECTION = ["spec", "trafficPolicy", "outlierDetection"];
/** Istio's default for `baseEjectionTime`. */
const DEFAULT_EJECTION = "30s";

export const EDITS: ProductEdits = { traffic: { ejectionTime } };

function ejectionTime(
  files: EditedFiles,
  subject: string,
  seconds: number,
): Omit<Change, "caveats"> | undefined {
  const { namespace, name } = parseSubject(subject);
  const rule = writtenObjects(files).find(({ manifest }) => {
    const ruleNamespace = valueAt(manifest, ["metadata", "namespace"]) ?? "default";
    const [service, hostNamespace = ruleNamespace] = String(valueAt(manifest, ["spec", "host"])).split(".");
    const isForService = service === name && hostNamespace === namespace;
    return (
      manifest.kind === "DestinationRule" &&
      isForService &&
      valueAt(manifest, OUTLIER_DETECTION) !== undefined
    );
  });
  if (rule === undefined) return undefined;
  const old = valueAt(rule.manifest, [...OUTLIER_DETECTION, "baseEjectionTime"]) ?? DEFAULT_EJECTION;
  if (timerUs(String(old)) <= seconds * SECOND) return undefined;
  return {
    of: `DestinationRule ${valueAt(rule.manifest, ["metadata", "name"])}`,
    summary: `baseEjectionTime: ${seconds}s`,
    topic: "baseEjectionTime",
    edits: setMembers(rule, OUTLIER_DETECTION, { baseEjectionTime: `${seconds}s` }),
  };
}
