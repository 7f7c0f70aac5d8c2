/** The data of the report on a scenario's runs. */
import type { ReportBase } from "./report.js";

export interface RunReport extends ReportBase {
  readonly kind: "run";
}
