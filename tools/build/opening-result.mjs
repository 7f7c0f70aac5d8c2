/**
 * Adds the result of the opening view to dist/seatrial.html, so that the page starts without simulating. The result
 * is computed by the engine and from the scenarios that the page itself contains. A page without it simulates on load.
 */

import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";
import { BROWSER_OPTIONS, dataElement } from "./page-script.mjs";
import { STAGING } from "./staging.mjs";

const pageFile = join(STAGING, "seatrial.html");
const cacheFile = fileURLToPath(new URL("../../build/opening-result.json", import.meta.url));

const html = readFileSync(pageFile, "utf8").replace(elementPattern("opening"), "");
const { openingRequest } = await importSource("src/app/web/opening.ts");
const result = await cachedReply(embedded("engine"), openingRequest(embedded("scenarios")));
const position = html.indexOf('<script type="application/json"');
writeFileSync(pageFile, html.slice(0, position) + dataElement("opening", result) + html.slice(position));

function elementPattern(id) {
  return new RegExp(`<script type="application/json" id="${id}">([^<]*)</script>\n`);
}

function embedded(id) {
  return JSON.parse(elementPattern(id).exec(html)[1]);
}

async function importSource(entry) {
  const { outputFiles } = await build({ ...BROWSER_OPTIONS, entryPoints: [entry], format: "esm" });
  return import(`data:text/javascript,${encodeURIComponent(outputFiles[0].text)}`);
}

/** A build that changes neither the engine nor the scenarios takes the reply from the previous one. */
async function cachedReply(engine, request) {
  const hash = createHash("sha256").update(engine).update(JSON.stringify(request)).digest("hex");
  const cached = existsSync(cacheFile) ? JSON.parse(readFileSync(cacheFile, "utf8")) : undefined;
  if (cached?.hash === hash) return cached.reply;
  const reply = await replyOf(engine, request);
  assert.equal(reply.kind, "ran", reply.error ?? reply.lines?.join("\n"));
  writeFileSync(cacheFile, JSON.stringify({ hash, reply }, rejectLossy));
  return reply;
}

/** Runs the engine in this thread, with the two globals of a Web Worker that it uses. */
async function replyOf(engine, request) {
  let last;
  const scope = { postMessage: (reply) => (last = reply) };
  new Function("self", "navigator", engine)(scope, {});
  await scope.onmessage({ data: request });
  return last;
}

/** A worker can send values that JSON cannot hold, such as Infinity or a Map. They would change silently. */
function rejectLossy(key, value) {
  const isObject = typeof value === "object" && value !== null && !Array.isArray(value);
  const isLossy =
    (typeof value === "number" && !Number.isFinite(value)) ||
    (value === undefined && Array.isArray(this)) ||
    (isObject && Object.getPrototypeOf(value) !== Object.prototype);
  assert(!isLossy, `the opening result cannot be written as JSON: "${key}" is ${value}`);
  return value;
}
