#!/usr/bin/env node
/** The `seatrial` command. */
import { thisInvocation } from "./invocation.js";
import { main } from "./program.js";
import { processTerminal } from "./terminal.js";
import { tuneV8 } from "./v8-flags.js";

tuneV8();
process.exitCode = await main(process.argv.slice(2), processTerminal(process, thisInvocation()));
