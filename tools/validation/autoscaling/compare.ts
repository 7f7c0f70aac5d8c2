/**
 * Receives one pair of values to compare. `pass` is the index of the autoscaler's iteration in the recording,
 * and `ours` is the simulated value of the field.
 */
export type Compare = (pass: number, field: string, ours: unknown, recorded: unknown) => void;
