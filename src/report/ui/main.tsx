/** The script of every report. It replaces the static text with the page for the embedded data. */
import "./theme.css";
import { render } from "preact";
import type { ReportData } from "../data/report.js";
import { showDisplayNames } from "./common/display-names.js";
import { ReportPage } from "./pages/pages.js";

const data = JSON.parse(document.getElementById("report")?.textContent ?? "") as ReportData;
showDisplayNames(data.displayNames);
const root = document.createElement("div");
document.querySelector("main")?.replaceWith(root);
render(<ReportPage data={data} />, root);
