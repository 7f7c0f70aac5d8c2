/**
 * Starts programs for a bench and sends back their output. If the bench forked itself, its memory would
 * become copy-on-write, and the next measurement would pay a page fault per page (three per decision on
 * 130,000 nodes).
 */
import { execFileSync } from "node:child_process";

process.on("message", ([program, ...words]) =>
  process.send(execFileSync(program, words, { encoding: "utf8" }).trim()),
);
