/** The report of `seatrial compare`: the comparison, and each policy's own report on demand. */
import "./compare.css";
import { useMemo, useState } from "preact/hooks";
import type { CompareReport } from "../../data/compare.js";
import { joinedTimeline } from "../../data/compare-timeline.js";
import { ChartGrid } from "../charts/chart-grid.js";
import { Button, Select } from "../common/controls.js";
import { Card, Page } from "../common/page.js";
import { Timeline } from "../timeline/timeline.js";
import { Verdict } from "../verdict/verdict.js";
import { NotesCard, PrintButton, SectionTitle } from "./notes.js";
import { RunPage } from "./run.js";

type Policy = CompareReport["policies"][number];

/** With longer names than this in all, the policies are listed in a menu instead of as buttons. */
const TABS_LENGTH_MAX = 60;

export function ComparePage({ data }: { readonly data: CompareReport }) {
  const [shown, setShown] = useState<Policy>();
  const show = (policy: Policy | undefined): void => {
    setShown(policy);
    scrollTo(0, 0);
  };
  const views = <Views policies={data.policies} shown={shown} onShow={show} />;
  if (shown !== undefined) return <RunPage key={shown.name} data={shown.report} controls={views} />;
  const { name, verdict, baseline, charts, furtherCharts, warnings, method } = data;
  return (
    <Page name={name} controls={views} actions={<PrintButton />}>
      <Verdict {...verdict} />
      {baseline && <p class="card compare-baseline">{baseline}</p>}
      <ChartGrid charts={charts} />
      <AllPolicies policies={data.policies} />
      {furtherCharts.length > 0 && <SectionTitle>Other metrics</SectionTitle>}
      <ChartGrid charts={furtherCharts} />
      <NotesCard title="Warnings and what is not modelled" notes={warnings.map((text) => ({ text }))} />
      <NotesCard title="Method" notes={method} />
    </Page>
  );
}

interface ViewsProps {
  readonly policies: readonly Policy[];
  readonly shown: Policy | undefined;
  readonly onShow: (policy: Policy | undefined) => void;
}

function Views({ policies, shown, onShow }: ViewsProps) {
  const options = [
    { value: undefined, label: "All policies" },
    ...policies.map((value) => ({ value, label: value.name })),
  ];
  if (policies.map(({ name }) => name).join().length > TABS_LENGTH_MAX)
    return <Select<Policy | undefined> label="Show" value={shown} options={options} onChange={onShow} />;
  return (
    <nav class="compare-views no-print" aria-label="Policy to show">
      {options.map(({ value, label }) => (
        <Button key={label} aria-pressed={value === shown} onClick={() => onShow(value)}>
          {label}
        </Button>
      ))}
    </nav>
  );
}

function AllPolicies({ policies }: { readonly policies: readonly Policy[] }) {
  const timeline = useMemo(() => {
    const [first, ...others] = policies.map(({ report }) => report.screen.timeline);
    return first && joinedTimeline(first, others);
  }, [policies]);
  if (timeline === undefined || timeline.series.length === 0) return null;
  const note = `The events and stages below the chart are those of a run with ${policies[0]?.name}.`;
  return (
    <Card title="Over time" note={timeline.lanes.length + timeline.marks.length > 0 ? note : undefined}>
      <Timeline data={timeline} showsAllPolicies />
    </Card>
  );
}
