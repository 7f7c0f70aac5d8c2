/** Node counts by `centre/pool`. */
export type Counts = Readonly<Record<string, number>>;

export function centreOfPool(key: string): string {
  return key.split("/")[0] ?? "";
}
