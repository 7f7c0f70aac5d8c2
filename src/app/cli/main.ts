#!/usr/bin/env node
/** The `seatrial` command. */
import { builtFile } from "../../base/package-files.js";
import type * as Command from "./start/command-script.js";
import { loadScript } from "./start/load-script.js";
import { tuneV8 } from "./v8-flags.js";

// V8 accepts a code cache only under the flags that it was made with, so they are set first.
tuneV8();
const { runCommand } = loadScript<typeof Command>(builtFile("scripts/command.js")).exports;
process.exitCode = await runCommand(process.argv.slice(2));
