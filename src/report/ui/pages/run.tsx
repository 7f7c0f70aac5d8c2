/** The report of `seatrial run`. */
import type { RunReport } from "../../data/run.js";
import { Button } from "../common/controls.js";
import { Page } from "../common/page.js";
import { Verdict } from "../verdict/verdict.js";
import { RunScreen } from "./run-screen.js";
import { RunSections } from "./run-sections.js";

export function RunPage({ data: { name, verdict, screen, sections } }: { readonly data: RunReport }) {
  return (
    <Page name={name} actions={<Button onClick={() => print()}>Print</Button>}>
      <RunScreen verdict={<Verdict {...verdict} />} data={screen} />
      <RunSections data={sections} />
    </Page>
  );
}
