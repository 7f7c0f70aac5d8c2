/**
 * Called for each compared value with the reconcile pass, the field, and the simulated and recorded values.
 */
export type Compare = (pass: number, field: string, ours: unknown, recorded: unknown) => void;
