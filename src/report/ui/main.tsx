/** The script of every report. It replaces the static text with the page for the embedded data. */
import "./theme.css";
import { render } from "preact";
import type { ReportData } from "../data/report.ts";
import { showDisplayNames } from "./common/display-names.ts";
import { ReportPage } from "./pages/pages.tsx";

const data = JSON.parse(document.getElementById("report")?.textContent ?? "") as ReportData;
showDisplayNames(data.displayNames);
const root = document.createElement("div");
document.querySelector("main")?.replaceWith(root);
render(<ReportPage data={data} />, root);
