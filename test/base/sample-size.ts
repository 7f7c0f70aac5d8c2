/** The seeded tests of the simulator's core have a small size for CI, and a larger one for `npm run nightly`. */
const IS_NIGHTLY = process.env.SEATRIAL_DIFFERENTIAL_RUNS !== undefined;

export function gateOrNightly<Size>(gate: Size, nightly: Size): Size {
  return IS_NIGHTLY ? nightly : gate;
}
