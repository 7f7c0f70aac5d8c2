/** The pictures of the README, the tutorial and the how-to guides. */
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { openReport, ROOT, saveDownTo } from "./capture.mjs";

/** Each of these pictures shows the first screen of the report of a scenario. */
const REPORTS = {
  "report.png": "production-centre-lost",
  "tutorial.png": join(ROOT, "docs/examples/zone-outage.yaml"),
};

const PLAN_FLAGS = "--survive anyZone --growth 4% --months 12 --start 2027-01";

/** The picture of the web page shows the study of this table, with the suggested sites and values. */
const TABLE = "tools/pictures/clinic.csv";

export async function guides(page) {
  for (const [file, scenario] of Object.entries(REPORTS)) {
    await openReport(page, ["run", scenario]);
    await page.waitForSelector(".result-map canvas");
    await saveDownTo(page, file, ".result-main");
  }

  await openReport(page, ["plan", join(ROOT, "docs/examples/servers.yaml"), ...PLAN_FLAGS.split(" ")]);
  await page.waitForSelector(".chart svg");
  await saveDownTo(page, "plan.png", ".plan-main");

  await page.goto(`${pathToFileURL(join(ROOT, "dist/seatrial.html"))}#files=new`);
  await page.locator("#step input[type=file]").setInputFiles(join(ROOT, TABLE));
  await page.getByLabel("Name of portal").waitFor();
  for (const step of ["Services", "Sites", "Values"]) {
    await page.locator(".step-bar [aria-current=step]", { hasText: step }).waitFor();
    await page.locator(".view:not([inert]) #step:not([aria-busy=true]) [type=submit]").click();
  }
  await page.waitForSelector(".result-map canvas", { timeout: 600_000 });
  await saveDownTo(page, "web-page.png", ".result-main");
}
