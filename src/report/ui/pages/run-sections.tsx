/** The details below the first screen of a run report. */
import "./run-sections.css";
import { useContext, useState } from "preact/hooks";
import { percentText } from "../../../base/metrics/metric-text.ts";
import { countText } from "../../../base/words.ts";
import type { Provenance, RunDetails, RunSectionsData } from "../../data/run.ts";
import type { Cause } from "../../data/run-causes.ts";
import { JobCharts } from "../charts/chart-grid.tsx";
import { CodeBlock } from "../common/code.tsx";
import { Details, Select } from "../common/controls.tsx";
import { Card, IsEmbedded } from "../common/page.tsx";
import { Prose } from "../common/prose.tsx";
import { DataTable } from "../common/table.tsx";

export function detailsUnder(
  { details }: RunSectionsData,
  failure: string | undefined,
): RunDetails | undefined {
  return details.find((one) => one.failure === failure) ?? details[0];
}

interface RunSectionsProps {
  readonly data: RunSectionsData;
  /** Those of the failure on the map. */
  readonly details: RunDetails | undefined;
}

export function RunSections({ data, details }: RunSectionsProps) {
  const { policy, jobCharts, tried, findings, warnings, provenance } = data;
  return (
    <>
      {policy && <h2 class="run-policy">Details of policy {policy}</h2>}
      <JobCharts charts={jobCharts} />
      {tried.length > 0 && (
        <Card title="Changes that were tried">
          {tried.map(({ title, lines }, index) => (
            <Details key={title} summary={title} open={index === 0}>
              <List items={lines} />
            </Details>
          ))}
        </Card>
      )}
      <ListCard title="Findings" items={findings} />
      {details && <FailureCauses key={details.failure} all={data.details} first={details} />}
      <ListCard title="Warnings and what is not modelled" items={warnings} />
      <ProvenanceCard {...provenance} />
    </>
  );
}

/** The menu also offers the failures for whose replay the report has no room. */
function FailureCauses({ all, first }: { readonly all: readonly RunDetails[]; readonly first: RunDetails }) {
  const withCauses = all.filter(({ causes }) => causes.length > 0);
  const [details, setDetails] = useState(withCauses.includes(first) ? first : withCauses[0]);
  if (details === undefined) return null;
  const options = withCauses.map((value) => ({ value, label: value.failure ?? "" }));
  return (
    <>
      {details.failure !== undefined && (
        <h2 class="run-policy">
          Causes under{" "}
          <Select label="Failure" hideLabel value={details} options={options} onChange={setDetails} />
        </h2>
      )}
      <CausesCard causes={details.causes} />
    </>
  );
}

function CausesCard({ causes }: { readonly causes: readonly Cause[] }) {
  return (
    <Card title="Why requests failed" note="Each cause has its fraction of the failed requests.">
      <ol class="run-causes">
        {causes.map(({ fraction, text, setting, remedy }) => (
          <li key={text}>
            <b class="run-cause-fraction" style={{ "--fraction": fraction }}>
              {percentText(fraction)}
            </b>
            <div>
              <p>
                <Prose text={text} />
              </p>
              {setting && <p class="muted">Setting: {setting}</p>}
              {remedy && (
                <p class="run-remedy">
                  <b>Fix:</b> {remedy}
                </p>
              )}
            </div>
          </li>
        ))}
      </ol>
    </Card>
  );
}

function ListCard({ title, items }: { readonly title: string; readonly items: readonly string[] }) {
  if (items.length === 0) return null;
  return (
    <Card title={title}>
      <List items={items} />
    </Card>
  );
}

function List({ items }: { readonly items: readonly string[] }) {
  return (
    <ul class="run-list">
      {items.map((item) => (
        <li key={item}>
          <Prose text={item} />
        </li>
      ))}
    </ul>
  );
}

function ProvenanceCard({ facts, commands, files }: Provenance) {
  if (useContext(IsEmbedded)) return null;
  return (
    <Card title="Reproduce these results" note="Run the commands in the scenario's folder.">
      <dl class="run-facts">
        {facts.map(([label, value]) => (
          <div key={label}>
            <dt>{label}</dt>
            <dd>{value}</dd>
          </div>
        ))}
      </dl>
      {commands.map(({ label, command }) => (
        <div key={label}>
          <h3 class="run-command">{label}</h3>
          <CodeBlock text={command} />
        </div>
      ))}
      {files.length > 0 && (
        <Details summary={countText(files.length, "input file")}>
          <DataTable
            label="Input files"
            rows={files}
            columns={[
              { title: "File", cell: ({ file }) => file },
              { title: "SHA-256", cell: ({ sha256 }) => <code>{sha256 ?? "–"}</code> },
            ]}
          />
        </Details>
      )}
    </Card>
  );
}
