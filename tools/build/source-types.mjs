/**
 * Writes dist/index.d.ts for a light build, with references to the clone's source in place of compiled declarations.
 * src/index.ts only re-exports names, so it is a valid declaration file.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { STAGING } from "./staging.mjs";

const source = readFileSync(new URL("../../src/index.ts", import.meta.url), "utf8");
writeFileSync(join(STAGING, "index.d.ts"), source.replaceAll('from "./', 'from "../src/'));
