/** Selects the page for each kind of report. */
import type { JSX } from "preact";
import type { ReportData } from "../../data/report.js";
import { CheckPage } from "./check.js";
import { RunPage } from "./run.js";

export function ReportPage({ data }: { readonly data: ReportData }): JSX.Element {
  switch (data.kind) {
    case "check":
      return <CheckPage data={data} />;
    case "run":
      return <RunPage data={data} />;
  }
}
