/**
 * Starts programs for a bench, and sends back what they print. A process that starts one itself has all its pages protected against
 * writing (fork), and pays a fault for each in the next measurement: three a decision on 130,000 nodes.
 */
import { execFileSync } from "node:child_process";

process.on("message", ([program, ...words]) =>
  process.send(execFileSync(program, words, { encoding: "utf8" }).trim()),
);
