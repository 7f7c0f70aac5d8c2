/** The name of a tuned scheduler configuration, and the start by which it is recognised as a result. */
export const TUNED_FILE = "tuned-scheduler.yaml";
export const TUNED_NOTICE = "# Written by a Seatrial study";
