/**
 * Gives fast-check a fixed seed, so that every run of a commit tests the same cases. `npm run nightly` sets
 * SEATRIAL_SEED, which selects new ones.
 */
import * as fc from "fast-check";

fc.configureGlobal({ seed: Number(process.env.SEATRIAL_SEED ?? 1) });
