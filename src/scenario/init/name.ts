/** Turns any text into a valid `metadata.name`; returns `fallback` if nothing is left of it. */
export function scenarioName(text: string, fallback: string): string {
  const name = text
    .toLowerCase()
    .replace(/[^a-z0-9-]+/g, "-")
    .replace(/^-+/, "")
    .slice(0, 63)
    .replace(/-+$/, "");
  return name === "" ? fallback : name;
}
