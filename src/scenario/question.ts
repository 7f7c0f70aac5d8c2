/** Extracts the question that a scenario answers from the first paragraph of its opening comment. */

/** Returns the question as one line, or "" if the file does not begin with one. */
export function questionOf(text: string): string {
  const lines = text.replace(/^\uFEFF/, "").split(/\r?\n/);
  const first = lines.findIndex((line) => line.trim() !== "" && line.trim() !== "---");
  const comment: string[] = [];
  for (const line of lines.slice(Math.max(0, first))) {
    const found = /^\s*#+\s*(.*?)\s*$/.exec(line);
    if (found === null || found[1] === "") break;
    comment.push(found[1] ?? "");
  }
  const words = comment.join(" ").replace(/^question:\s*/i, "");
  const question = words.slice(0, words.lastIndexOf("?") + 1);
  return question.slice(0, 1).toUpperCase() + question.slice(1);
}
