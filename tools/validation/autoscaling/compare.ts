/** Told of every fact compared: the number of the pass, what it is about, ours and the recorded. */
export type Compare = (pass: number, field: string, ours: unknown, recorded: unknown) => void;
