/** Selects the page for each kind of report. */
import type { JSX } from "preact";
import type { ReportData } from "../../data/report.js";
import { CheckPage } from "./check.js";
import { ComparePage } from "./compare.js";
import { EtcdPage } from "./etcd.js";
import { LayoutsPage } from "./layouts.js";
import { PlanPage } from "./plan.js";
import { RunPage } from "./run.js";
import { StudyPage } from "./study.js";

export function ReportPage({ data }: { readonly data: ReportData }): JSX.Element {
  switch (data.kind) {
    case "check":
      return <CheckPage data={data} />;
    case "etcd":
      return <EtcdPage data={data} />;
    case "run":
      return <RunPage data={data} />;
    case "compare":
      return <ComparePage data={data} />;
    case "study":
      return <StudyPage data={data} />;
    case "layouts":
      return <LayoutsPage data={data} />;
    case "plan":
      return <PlanPage data={data} />;
  }
}
