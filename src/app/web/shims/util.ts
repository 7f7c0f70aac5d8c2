/** Replaces node:util in the web page. `inspect` only has to format thrown values. */
export function inspect(value: unknown): string {
  return typeof value === "object" ? JSON.stringify(value) : String(value);
}
