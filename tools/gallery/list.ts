/** The commands and answers of the gallery of shipped scenarios. test/docs/gallery.slow.test.ts runs them. */
import type { Entries, Entry } from "./entry.ts";
import { ETCD } from "./etcd.ts";
import { LOAD } from "./load.ts";
import { NETWORKING } from "./networking.ts";
import { OUTAGES } from "./outages.ts";
import type { Results } from "./results.ts";
import { SCHEDULING } from "./scheduling.ts";

export const GALLERY_PAGE = "docs/how-to/run-shipped-scenarios.md";

export const GALLERY: Entries = { ...OUTAGES, ...NETWORKING, ...LOAD, ...SCHEDULING, ...ETCD };

/** Returns what follows the question of a scenario on the page. */
export function sectionText(name: string, entry: Entry, results: Results): string {
  return `${commandText(name, entry)}\n\n${entry.answer(results).join("\n")}\n`;
}

export function commandText(name: string, { command }: Entry): string {
  return `\`seatrial ${command}\` ([files](../../scenarios/${name}))`;
}
