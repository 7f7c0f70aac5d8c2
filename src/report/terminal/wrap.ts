/**
 * Wraps text at `width` columns and indents all lines but the first. A longer word gets a line of its own.
 */

export function wrapped(text: string, width: number, indent = ""): string[] {
  const lines: string[] = [];
  let line = "";
  for (const word of text.split(/\s+/).filter((part) => part !== "")) {
    const longer = line === "" ? word : `${line} ${word}`;
    if (line !== "" && (lines.length === 0 ? 0 : indent.length) + longer.length > width) {
      lines.push(line);
      line = word;
    } else line = longer;
  }
  if (line !== "") lines.push(line);
  return lines.map((one, index) => (index === 0 ? one : indent + one));
}
