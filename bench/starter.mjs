/**
 * A small helper process that runs programs for a benchmark and sends back their output. If the benchmark
 * process forked them directly, its memory would become copy-on-write. The next measurement would then
 * include a page fault for each page that it writes.
 */
import { execFileSync } from "node:child_process";

process.on("message", ([program, ...words]) =>
  process.send(execFileSync(program, words, { encoding: "utf8" }).trim()),
);
