/** `npm run verify` runs the checks that say whether a change has altered any answer. It needs only Node.js. */
import { runParts } from "./run-parts.mjs";

const script = (...args) => ["run", "--silent", ...args];

/** The linter comes first, because its errors are the quickest to correct. */
const PARTS = {
  "npm run lint": { args: script("lint") },
  "npm run answers": { args: script("answers") },
  "npm test": { args: script("test") },
  "one seed of each law": { args: script("test:slow", "--", "test/laws/"), env: { SEATRIAL_ONE_SEED: "1" } },
};

// With this variable, each of the many processes would parse all root certificates.
delete process.env.NODE_EXTRA_CA_CERTS;
if (!(await runParts("npm", PARTS, console.log))) process.exitCode = 1;
