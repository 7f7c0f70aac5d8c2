/** Vitest runs this module before each test file. */
import { expect } from "vitest";
import { beginTestFile } from "./switches.js";

beginTestFile(expect.getState().testPath ?? "");
