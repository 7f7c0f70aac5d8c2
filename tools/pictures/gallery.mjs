/** The pictures of the gallery of shipped scenarios. Each comes from the command that the page shows. */
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { openReport, ROOT, saveElement } from "./capture.mjs";

/** The title of the card that answers the question, and the fold that holds it. */
const PICTURES = {
  "production-centre-lost": { fold: "replay", card: "Timeline" },
  layouts: { card: "Recovery from each failure" },
  "front-doors": { card: "Recovery time (RTO) of shop/web" },
  "retry-storm": { fold: "replay", card: "Timeline" },
  "gpu-fragmentation": { card: "Trade-off" },
  "etcd-wan-timers": { card: "Write outage (total), by variant" },
};

/** A page of the manual is narrower than a report, and would shrink a wider picture's text. */
const VIEWPORT = { width: 1200, height: 900 };

export async function gallery(page) {
  const { GALLERY } = await import(pathToFileURL(join(ROOT, "build/tools/gallery/list.js")).href);
  await page.setViewportSize(VIEWPORT);
  for (const [name, { fold, card }] of Object.entries(PICTURES)) {
    const words = GALLERY[name].command.split(" ");
    await openReport(
      page,
      words.map((word) => (word.startsWith("scenarios/") ? join(ROOT, word) : word)),
    );
    if (fold !== undefined) await page.locator(`#fold-${fold} > summary`).click();
    // Buttons do nothing in a picture.
    await page.addStyleTag({ content: ".card-actions, .timeline-bar, .timeline-hint { display: none }" });
    const shown = page.getByRole("region", { name: card, exact: true });
    await shown.waitFor();
    await saveElement(shown, `gallery-${name}.png`);
  }
}
