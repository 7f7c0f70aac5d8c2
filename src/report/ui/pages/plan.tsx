/** The report of `seatrial plan`. */
import type { PlanReport } from "../../data/plan.js";
import { ChartGrid } from "../charts/chart-grid.js";
import { Page } from "../common/page.js";
import { Verdict } from "../verdict/verdict.js";
import { NotesCard, PrintButton } from "./notes.js";

export function PlanPage({ data: { name, verdict, charts, blocks, method } }: { readonly data: PlanReport }) {
  return (
    <Page name={name} actions={<PrintButton />}>
      <Verdict {...verdict} />
      <ChartGrid charts={charts} />
      <ChartGrid charts={[]}>
        {blocks.map((block) => (
          <NotesCard key={block.title} {...block} />
        ))}
      </ChartGrid>
      <p class="muted">{method}</p>
    </Page>
  );
}
