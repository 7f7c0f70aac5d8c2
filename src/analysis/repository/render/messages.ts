/** Shortens the errors of helm and kustomize to one line, without the values that they quote. */
const LENGTH_MAX = 300;
const SECRET_KEY = /pass|secret|token|key|credential|auth|cert|dsn/i;

/** `values` are the data that the chart was given. */
export function helmMessage(printed: string, values: readonly unknown[]): string {
  let text = errorIn(printed)
    .replace(/Use --debug flag.*/s, "")
    // The violations of a schema come in the order of a Go map, which is random.
    .replace(/(?:\n *- .*)+/g, (list) => list.split("\n").sort().join("\n"));
  const hidden = values.flatMap((data) => sensitiveTexts(data, false)).sort((a, b) => b.length - a.length);
  for (const value of hidden.filter((one) => text.includes(one))) {
    // The same word may be a step of a path, as in `.Values.redis.auth` or `templates/redis/`.
    const literal = value.replace(/[^\w\s]/g, "\\$&");
    text = text.replace(
      new RegExp(/^[a-z-]+$/.test(value) ? `(?<![\\w./-])${literal}(?![\\w/-])` : literal, "g"),
      "…",
    );
  }
  // Of a chain of `include` calls, the last one has the cause.
  text = text.replace(/^Error: .*error calling (?:include|tpl):\s*/s, "");
  return oneLine(text.replace(/map\[.*/s, "…"));
}

export function kustomizeMessage(printed: string): string {
  const text = errorIn(printed)
    .replace(/\\+"/g, '"')
    .replace(/\[patch: .*/s, "…")
    // Go prints a pointer and the ID of an object as structs.
    .replace(/ &\{0x[^}]*\}/g, "")
    .replace(/id resid\.ResId\{.*?Kind:"(\w*)".*?Name:"([^"]*)".*?\}/g, "$1 $2")
    // Each level of kustomizations adds to the front, and the cause comes last.
    .replace(/^.*(?:recursed accumulation of path '[^']*'|accumulating (?:resources|components)): /s, "")
    .replace(/(?<=^[^"]*)"+\s*$/, "")
    .replace(/"[^"]*"|`[^`]*`/g, (quoted, at: number, all: string) =>
      /^"(?:[\w./-]*staged-\d+|[A-Z]\w+\.v\d[\w./[\]-]+)"$/.test(quoted) || all.endsWith("unknown field ", at)
        ? quoted
        : "…",
    )
    .replace(
      /(?:\n(?! +line \d)|map\[|\{|\[\]byte|(?<=(?:literal sources?|node contents|utf8 bytes[^:]*):? )).*/s,
      "…",
    );
  return oneLine(text);
}

/** Warnings come before the error, and a template can print any amount of text. */
function errorIn(printed: string): string {
  return printed.slice(Math.max(0, printed.search(/^error: /im))).slice(0, 20_000);
}

function oneLine(text: string): string {
  const line = text
    .replace(/^error: /i, "")
    .replace(/[\s\p{Cc}]+/gu, " ")
    .replace(/[ .]+$/, "");
  return line.length > LENGTH_MAX ? `${line.slice(0, LENGTH_MAX)}…` : line;
}

/** Returns the values below a key that suggests a secret, and all others that are not short or plain words. */
function sensitiveTexts(data: unknown, isSecret: boolean): string[] {
  if (typeof data === "object" && data !== null)
    return Object.entries(data).flatMap(([key, value]) =>
      sensitiveTexts(value, isSecret || SECRET_KEY.test(key)),
    );
  const text = typeof data === "boolean" || data === null ? "" : String(data);
  const isSensitive = isSecret ? text.length >= 4 : text.length >= 8 && /[^a-z-]/.test(text);
  return isSensitive ? [text, JSON.stringify(text).slice(1, -1), Buffer.from(text).toString("base64")] : [];
}
