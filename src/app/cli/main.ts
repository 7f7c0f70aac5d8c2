#!/usr/bin/env node
/** The `seatrial` command. */
import { builtFile } from "../../base/package-files.ts";
import type * as Command from "./start/command-script.ts";
import { loadScript } from "./start/load-script.ts";
import { tuneV8 } from "./v8-flags.ts";

// V8 accepts a code cache only under the flags that it was made with, so they are set first.
tuneV8();
const { runCommand } = loadScript<typeof Command>(builtFile("scripts/command.js")).exports;
process.exitCode = await runCommand(process.argv.slice(2));
