/** Node counts by `centre/pool`. */
export type Counts = Readonly<Record<string, number>>;
