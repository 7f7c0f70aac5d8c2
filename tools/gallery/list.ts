/** The commands and answers of the gallery of shipped scenarios. test/docs/gallery.slow.test.ts runs them. */
import type { Entries, Entry } from "./entry.js";
import { ETCD } from "./etcd.js";
import { LOAD } from "./load.js";
import { NETWORKING } from "./networking.js";
import { OUTAGES } from "./outages.js";
import type { Results } from "./results.js";
import { SCHEDULING } from "./scheduling.js";

export const GALLERY_PAGE = "docs/how-to/run-shipped-scenarios.md";

export const GALLERY: Entries = { ...OUTAGES, ...NETWORKING, ...LOAD, ...SCHEDULING, ...ETCD };

/** Returns what follows the question of a scenario on the page. */
export function sectionText(name: string, entry: Entry, results: Results): string {
  return `${commandText(name, entry)}\n\n${entry.answer(results).join("\n")}\n`;
}

export function commandText(name: string, { command }: Entry): string {
  return `\`seatrial ${command}\` ([files](../../scenarios/${name}))`;
}
