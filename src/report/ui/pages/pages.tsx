/** Selects the page for each kind of report. */
import type { JSX } from "preact";
import type { ReportData } from "../../data/report.ts";
import { CheckPage } from "./check.tsx";
import { ComparePage } from "./compare.tsx";
import { EtcdPage } from "./etcd.tsx";
import { LayoutsPage } from "./layouts.tsx";
import { PlanPage } from "./plan.tsx";
import { RunPage } from "./run.tsx";
import { StudyPage } from "./study.tsx";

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
