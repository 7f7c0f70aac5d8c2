/** Builds report/page.js, the script that is embedded in every report. */

import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pageScript } from "./page-script.mjs";
import { STAGING } from "./staging.mjs";

const script = await pageScript("src/report/ui/main.tsx");
const folder = join(STAGING, "report");
mkdirSync(folder, { recursive: true });
writeFileSync(join(folder, "page.js"), script);
