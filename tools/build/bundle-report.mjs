/** Builds dist/report/page.js, the script that is embedded in every report. */
import { mkdirSync, writeFileSync } from "node:fs";
import { pageScript } from "./page-script.mjs";

const script = await pageScript("src/report/ui/main.tsx");
const folder = new URL("../../dist/report/", import.meta.url);
mkdirSync(folder, { recursive: true });
writeFileSync(new URL("page.js", folder), script);
