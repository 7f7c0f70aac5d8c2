/** The pictures of the gallery of shipped scenarios. Each comes from the command that the page shows. */
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { openReport, ROOT, saveElement } from "./capture.mjs";

/** A page of the manual would shrink the text of a wider picture. */
const WIDTH = 1200;
/** At this width, charts are no longer side by side, so each has more space. */
const ONE_COLUMN_WIDTH = 860;

/** The title of the card that answers the question, and the fold that holds it. */
const PICTURES = {
  "production-centre-lost": { fold: "replay", card: "Timeline" },
  layouts: { card: "Recovery from each failure" },
  "front-doors": { card: "Recovery time (RTO) of shop/web", width: ONE_COLUMN_WIDTH },
  "retry-storm": { fold: "replay", card: "Timeline" },
  "gpu-fragmentation": { card: "Trade-off" },
  "etcd-wan-timers": { card: "Write outage (total), by variant", width: ONE_COLUMN_WIDTH },
};

export async function gallery(page) {
  const { GALLERY } = await import(pathToFileURL(join(ROOT, "tools/gallery/list.ts")).href);
  for (const [name, { fold, card, width = WIDTH }] of Object.entries(PICTURES)) {
    await page.setViewportSize({ ...page.viewportSize(), width });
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
