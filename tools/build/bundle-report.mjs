/** Builds dist/report/page.js, the script that is embedded in every report. */
import { mkdirSync, writeFileSync } from "node:fs";
import { pageScript } from "./page-script.mjs";

const [script, charts] = await Promise.all(
  ["src/report/ui/main.tsx", "src/report/page/main.ts"].map(pageScript),
);
const folder = new URL("../../dist/report/", import.meta.url);
mkdirSync(folder, { recursive: true });
writeFileSync(
  new URL("page.js", folder),
  `if(document.getElementById("report")){${script}\n}else{${charts}\n}`,
);
