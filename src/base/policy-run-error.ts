/** A policy file failed while it was scheduling. Its stack has only the frames in that file. */
export class PolicyRunError extends Error {
  override readonly name = "PolicyRunError";
  readonly file: string;
  readonly line: number;

  /** `lines` are the lines of the file on the call stack, the innermost first. */
  constructor(file: string, lines: readonly number[], cause: unknown) {
    super(cause instanceof Error ? cause.message : String(cause), { cause });
    this.file = file;
    this.line = lines[0] ?? 1;
    // An invalid answer of a program has no line.
    const places = lines.length === 0 ? [file] : lines.map((line) => `${file}:${line}`);
    this.stack = [String(cause), ...places.map((place) => `    at ${place}`)].join("\n");
  }
}
