/** In place of node:util: anything that was thrown, as text. */
export function inspect(value: unknown): string {
  return typeof value === "object" ? JSON.stringify(value) : String(value);
}
