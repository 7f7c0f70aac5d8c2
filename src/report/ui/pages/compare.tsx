/** The report of `seatrial compare`: the comparison, and each policy's own report on demand. */
import "./compare.css";
import type { ComponentChildren } from "preact";
import { useMemo, useState } from "preact/hooks";
import type { CompareReport } from "../../data/compare.ts";
import { joinedScreen } from "../../data/compare-timeline.ts";
import type { RecoveryLines } from "../../data/recovery.ts";
import { ChartGrid, JobCharts } from "../charts/chart-grid.tsx";
import { Button, Select } from "../common/controls.tsx";
import { Page } from "../common/page.tsx";
import { Comparison } from "../comparison/comparison.tsx";
import { DetailsButton, NotesCard, PrintButton, SectionTitle } from "./notes.tsx";
import { RecoveryCard } from "./recovery.tsx";
import { RunPage } from "./run.tsx";
import { RunScreen, type RunScreenProps } from "./run-screen.tsx";

type Policy = CompareReport["policies"][number];

/** With longer names than this in all, the policies are listed in a menu instead of as buttons. */
const TABS_LENGTH_MAX = 60;

interface ComparePageProps {
  readonly data: CompareReport;
  /** The web page draws the first screen itself, to add its controls. */
  readonly renderScreen?: ((props: RunScreenProps) => ComponentChildren) | undefined;
}

export function ComparePage({ data, renderScreen }: ComparePageProps) {
  const [shown, setShown] = useState<Policy>();
  const show = (policy: Policy | undefined): void => {
    setShown(policy);
    scrollTo(0, 0);
  };
  const views = <Views policies={data.policies} shown={shown} onShow={show} />;
  if (shown !== undefined) return <RunPage key={shown.name} data={shown.report} controls={views} />;
  return <AllPolicies data={data} views={views} renderScreen={renderScreen} />;
}

/** The map replays one run of one policy, and the timeline draws the other policies beside it. */
function AllPolicies({
  data,
  views,
  renderScreen = (props) => <RunScreen {...props} />,
}: ComparePageProps & { readonly views: ComponentChildren }) {
  const {
    name,
    verdict,
    recovery,
    leading,
    overview,
    jobCharts,
    panelCharts,
    charts,
    furtherCharts,
    warnings,
    method,
  } = data;
  const screen = useMemo(() => joinedScreen(data), [data]);
  const [run, setRun] = useState(screen?.runs[0]);
  const options = (screen?.runs ?? []).map((value) => ({ value, label: value.label }));
  const replayOf = ({ policy, failure }: RecoveryLines) => {
    const worst = screen?.runs.find(
      (one) => one.playback.policy === policy && (one.failure ?? failure) === failure,
    );
    return worst && (() => setRun(worst));
  };
  const opening = (
    <>
      <Comparison verdict={verdict} comparison={data.comparison} />
      <div class="compare-leading">
        {leading.map((chart) => (
          <ChartGrid key={chart.title} charts={[chart]} />
        ))}
        {overview.length > 0 && <ChartGrid charts={overview} />}
        {recovery === null && <JobCharts charts={jobCharts} />}
      </div>
    </>
  );
  const comparison = (
    <div class="compare-panel">
      <ChartGrid charts={panelCharts} />
      {panelCharts.length === 0 && <p class="muted">Select something on the map to inspect it.</p>}
    </div>
  );
  const actions = (
    <>
      <DetailsButton />
      <PrintButton />
    </>
  );
  return (
    <Page name={name} controls={views} actions={actions}>
      {screen === undefined
        ? opening
        : renderScreen({
            verdict: opening,
            data: screen,
            run,
            mapChoice: <Select label="Map of" value={run} options={options} onChange={setRun} />,
            comparison,
            timeline: { showsAllPolicies: true },
          })}
      {recovery && <RecoveryCard data={recovery} replayOf={replayOf} />}
      {recovery && <JobCharts charts={jobCharts} />}
      <ChartGrid charts={charts} />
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
