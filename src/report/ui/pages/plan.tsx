/** The report of `seatrial plan`. */
import type { PlanReport } from "../../data/plan.js";
import { ChartGrid } from "../charts/chart-grid.js";
import { Page } from "../common/page.js";
import { Verdict } from "../verdict/verdict.js";
import { Notes, NotesCard, PrintButton } from "./notes.js";

export function PlanPage({ data }: { readonly data: PlanReport }) {
  const { name, verdict, checks, charts, blocks, method } = data;
  return (
    <Page name={name} actions={<PrintButton />}>
      <Verdict {...verdict}>{checks.length > 0 && <Notes notes={checks} />}</Verdict>
      <ChartGrid charts={[]}>
        {blocks.map((block) => (
          <NotesCard key={block.title} {...block} />
        ))}
      </ChartGrid>
      <ChartGrid charts={charts} />
      <p class="muted">{method}</p>
    </Page>
  );
}
