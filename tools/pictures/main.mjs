/**
 * `main.mjs [GROUP…]` makes the pictures in docs/images from real runs. It needs the built package, and Chromium on the
 * PATH.
 */
import { withPage } from "./capture.mjs";
import { concepts } from "./concepts.mjs";
import { gallery } from "./gallery.mjs";
import { guides } from "./guides.mjs";

const GROUPS = { guides, concepts, gallery };

const asked = process.argv.slice(2);
const unknown = asked.filter((name) => !Object.hasOwn(GROUPS, name));
if (unknown.length > 0) {
  console.error(`Unknown group ${unknown.join(", ")}. Expected ${Object.keys(GROUPS).join(", ")}.`);
  process.exit(2);
}
for (const name of asked.length > 0 ? asked : Object.keys(GROUPS)) await withPage(GROUPS[name]);
