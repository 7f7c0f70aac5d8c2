/**
 * Converts any text to a valid `metadata.name`. Returns `fallback` if the text has no ASCII letters or
 * digits.
 */
export function scenarioName(text: string, fallback: string): string {
  const name = text
    .toLowerCase()
    .replace(/[^a-z0-9-]+/g, "-")
    .replace(/^-+/, "")
    .slice(0, 63)
    .replace(/-+$/, "");
  return name === "" ? fallback : name;
}
