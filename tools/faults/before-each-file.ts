/** Vitest runs this module before each test file. */
import { beforeEach, expect } from "vitest";
import { beginTestFile, restartWatchdog } from "./switches.ts";

beginTestFile(expect.getState().testPath ?? "");
beforeEach(restartWatchdog);
