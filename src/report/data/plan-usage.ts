/** Writes `usage.csv`, which has the request, the use and the saving of each measured workload. */
import type { DisplayNames } from "../../base/display-names.ts";
import { RESOURCES, type UsageReport } from "../../capacity/measured-use.ts";
import { planCsv } from "./plan-csv.ts";

const FIELDS = ["Request", "Use", "Peak", "Planned", "Saving"];

export function usageCsv({ workloads }: UsageReport, displayNames?: DisplayNames): string {
  const names = (resource: string, unit: string): string[] => [
    ...FIELDS.map((field) => resource + field + unit),
    `${resource}Samples`,
  ];
  const rows = workloads.map((one) => {
    const cells = RESOURCES.flatMap((resource) => {
      const { request, use, peak, planned, samples } = one[resource] ?? {};
      const saving = one[resource] && one.saving[resource];
      return [request, use, peak, planned, saving, samples].map((value) =>
        value === undefined ? null : Number(value.toFixed(resource === "cpu" ? 6 : 0)),
      );
    });
    return [one.workload, one.kind, one.pods, ...cells];
  });
  return planCsv(
    [["workload", "kind", "pods", ...names("cpu", "Cores"), ...names("memory", "Bytes")], ...rows],
    displayNames,
    (cell) => [cell("workload")],
  );
}
