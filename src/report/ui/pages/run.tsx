import type { RunReport } from "../../data/run.js";
import { Page } from "../common/page.js";
import { Verdict } from "../verdict/verdict.js";

export function RunPage({ data }: { readonly data: RunReport }) {
  return (
    <Page name={data.name}>
      <Verdict {...data.verdict} />
    </Page>
  );
}
