/**
 * What may be quoted from an error of Helm: its own phrases, and the names and messages in the chart's code. The forms
 * are those of pkg/engine/engine.go in Helm 3 and 4, and of Go's text/template.
 */
import { anyOf, errorIn, FIELD_NAME, type Phrase, quoteError } from "./messages.ts";

/** The texts of a chart's files, by the names that Helm gives them. */
export type ChartTexts = ReadonlyMap<string, string>;

const LOADING = anyOf(
  "cannot load (?:values|Chart|requirements)\\.(?:yaml|lock)|failed to parse values-\\d+",
  "failed parsing --set(?:-string)? data(?:: key)?|has no value|error parsing index|list must terminate with '\\}'",
  "chart\\.metadata\\.(?:apiVersion|name|version|type)|is (?:required|invalid|not allowed)|must be application or library",
  "chart requires kubeVersion: [\\d\\s.,|<>=!^~*vxX-]+ which is incompatible with Kubernetes v[\\d.]+",
  "library charts are not installable|more than one dependency with name or alias|has disallowed characters in the alias",
  "found in Chart\\.yaml, but missing in charts/ directory|error unpacking subchart|is larger than the maximum (?:file )?size",
  "invalid release name|the length must not be longer than \\d+|type mismatch on|YAML parse error on",
);

const GO_TYPE = "(?:\\[\\]|map\\[string\\])*(?:interface \\{\\}|string|bool|u?int\\d*|float64|\\w+\\.Values)";

const TEMPLATES = anyOf(
  "parse error (?:at|in)|not defined|undefined variable|bad (?:character|number syntax)",
  "unexpected (?:EOF|\\{\\{(?:end|else)\\}\\})|unclosed (?:action|comment|left paren)|missing value for (?:command|if|range|with)",
  'unterminated (?:(?:raw )?quoted string|character constant)|unexpected(?= ["<])|in (?:operand|command)$',
  "error calling \\w+(?=:)|cannot parse template|error during tpl function execution|no template|has a nested reference name",
  `(?:nil pointer evaluating|in type|wrong type for value; expected|invalid value; expected|got) ${GO_TYPE}`,
  "can't evaluate field|range can't iterate over|can't give argument to non-function|is not a method but has arguments",
  "wrong number of args for \\w+: want (?:at least )?\\d+ got \\d+",
  "(?:incompatible types|invalid type) for comparison|(?:non-|un)comparable types?",
  "(?:index|len) of (?:untyped nil|nil pointer)|index out of range|can't index item|interface conversion",
  "integer divide by zero|invalid memory address or nil pointer dereference|slice bounds out of range",
  "error parsing regexp|improper constraint|[Ii]nvalid [Ss]emantic [Vv]ersion|unable to parse url|parsing time",
);

const JSON_TYPE = "(?:array|boolean|integer|null|number|object|string)";
const VIOLATION = "(?<=^ *- at '[^'\\n]*': )";

/** What follows a phrase is quoted only where it comes from the schema. */
const SCHEMAS = anyOf(
  "values don't meet the specifications of the schema|- at '(?:/|':)|validation failed",
  `got ${JSON_TYPE}, want ${JSON_TYPE}(?: or ${JSON_TYPE})*`,
  `${VIOLATION}(?:missing propert(?:y|ies) '|value must be ).*`,
  `${VIOLATION}(?:(?:min|max)(?:imum|Length|Items|Properties)|exclusiveM(?:in|ax)imum|multipleOf|'?(?:all|any|one)Of'? failed|false schema)`,
  "want [\\d,.]+$|does not match pattern '.*'$|is not valid [a-z\\d-]+(?=:)",
  "additional properties|not allowed$",
  // Older versions of Helm 3 validate with gojsonschema.
  `- \\(root\\)|Invalid type\\. Expected: ${JSON_TYPE}, given: ${JSON_TYPE}|Additional property`,
  "(?:String length m|M)ust be (?:greater|less) than (?:or equal to )?[\\d.]+$",
  "Does not match (?:pattern|format) '.*'$|must be one of the following: .*",
);

const DOWNLOADS = anyOf(
  "is not a valid chart repository or cannot be reached|failed to fetch|has no downloadable URLs",
  'chart "[\\w./-]+"(?: version "[^"\\n]*")? not found|not found|no chart (?:name|version) found',
  "(?<= : )[45]\\d\\d(?: [A-Z][a-z]+)+|status code [45]\\d\\d|unauthorized|denied|basic credential",
  "no such host|server misbehaving|connection (?:refused|reset by peer)|network is unreachable|i/o timeout",
  "context deadline exceeded|TLS handshake timeout|failed to verify certificate|certificate signed by unknown authority",
  "server gave HTTP response to HTTPS client|improper constraint|unable to locate any tags|could not locate a version",
);

/** A file of the chart, with its line and column. */
const LOCATION = /(?<![^\s(])[^\s():"]+\/[^\s():"]+(?::\d+){0,2}/g;
/** The places at which an error has a name: of a template, function, variable, subchart or value. */
const NAMES =
  /(?<=no template |undefined variable )"[^"\n]*"|template "[^"\n]*"(?= not defined)|(?<=function )"[a-z]\w*"|(?<=evaluating interface \{\})\.\w+|(?<=evaluate field |type mismatch on )[\w-]+|^[\w-]+(?=:$)|(?<=^- (?:\S*\.)?)[\w-]+(?=\S*: )|(?<=^- \S+: )\w+(?= is required)/gm;
/** The keys in a violation of the schema: the steps of its path, and each property that is not allowed. */
const SCHEMA_KEYS = new RegExp(
  [
    "(?<=^ *- at '[^'\\n]*/)[^/'\\n]+",
    `(?<=${VIOLATION}additional properties (?:'[^'\\n]*', )*)'[^'\\n]*'`,
    "(?<=^- \\S+: Additional property )\\S+(?= is not allowed$)",
  ].join("|"),
  "gm",
);
const PLAIN_KEY = new RegExp(`^'?(?:${FIELD_NAME}|\\d{1,2})'?$`);

export function helmMessage(printed: string, chart: ChartTexts): string {
  const isFile = (location: string): boolean => chart.has(location.replace(/:.*/, ""));
  const code = [...chart].filter(([name]) => /\/templates\/|\/values\.schema\.json$/.test(name));
  const words = new Set([...chart.keys(), ...code.map(([, text]) => text)].join(" ").match(/\w+/g));
  const isInCode = (text: string): boolean => (text.match(/\w+/g) ?? []).every((word) => words.has(word));
  const locations = { pattern: LOCATION, accepts: isFile };
  const error = errorIn(printed).replace(/\s*Use --debug flag.*/s, "");
  // `fail` and `required` print whatever the template gives them.
  if (error.startsWith("execution error at ("))
    return quoteError(error, [/^execution error at \(|\):/g, locations, ...messagesIn(code)]);
  return quoteError(causeOf(error, isFile), [
    LOADING,
    TEMPLATES,
    SCHEMAS,
    locations,
    /(?<=^parse error at \(\S+)\):|(?<=^ *- at '[^'\n]*)':|(?<= )function(?= ")/gm,
    // Without `tpl`, the text that was parsed is the chart's own.
    /(?<=^parse error at \(\S+\): unexpected )"[^\w\s"]{1,2}"/g,
    { pattern: NAMES, accepts: isInCode },
    { pattern: / at <[$.\w |()…]+>:/g, accepts: (text) => isInCode(text.slice(" at".length)) },
    {
      pattern: SCHEMA_KEYS,
      accepts: (key) => (/\w/.test(key) && isInCode(key)) || PLAIN_KEY.test(key),
    },
  ]);
}

export function downloadMessage(printed: string): string {
  return quoteError(errorIn(printed), [DOWNLOADS]);
}

/** Removes the parts of an error that say nothing about its cause. */
function causeOf(error: string, isFile: (location: string) => boolean): string {
  // Of a chain of `include` calls, the last one has the cause. What follows `tpl` is a position in a value.
  const [calls = ""] = error.split("error calling tpl");
  const last = [...calls.matchAll(LOCATION)].findLast(([text]) => /:\d+:\d+$/.test(text) && isFile(text));
  return (
    error
      .slice(last?.index ?? 0)
      .replace(/(?<=cannot parse template|tpl function execution)(?: for)? "(?:[^"\\]|\\.)*"?/g, "")
      .replace(
        /:?\s+executing "[^"\n]*"| associated with template "gotpl"|(?<=: |\n)template: (?:gotpl\S* )?/g,
        "",
      )
      .replace(/(?:cannot unmarshal yaml document|error converting YAML to JSON|while decoding JSON): /g, "")
      .replace(/error unmarshaling JSON: (?:json: )?|\(s\) in the following chart\(s\)/g, "")
      // The strings in an action may be passwords.
      .replace(/(?<= at <).*?(?=>:\s)/g, (action) => action.replace(/"(?:[^"\\]|\\.)*"?|`[^`]*`?/g, "…"))
      // The violations of a schema and their properties come in the order of a Go map, which is random.
      .replace(/(?<=additional properties )'.*'(?= not allowed$)/gm, (list) =>
        list.split(", ").sort().join(", "),
      )
      .replace(/(?:\n *- .*)+/g, (list) => list.split("\n").sort().join("\n"))
  );
}

const STRING = /(\bdefault\s+|\b(?:fail|required)\s+)?(?:"((?:[^"\\\n]|\\.)*)"|`([^`]*)`)/g;
const SENTENCE = /(?:^|\s)[A-Za-z]+:? (?:[A-Za-z]+|'?%\w'?)(?:[\s.,:!]|$)/;

/** Returns the fixed parts of the messages that templates can pass to `fail` and `required`. */
function messagesIn(code: readonly (readonly [string, string])[]): Phrase[] {
  const messages = code.flatMap(([name, text]) => {
    const parts = text.split(/\{\{(.*?)\}\}/s);
    const strings = parts
      .filter(
        (part, index) =>
          index % 2 === 1 && /\b(?:fail|required|print\w*|cat|append)\b|\$(?:m|err)/.test(part),
      )
      .flatMap((action) => [...action.matchAll(STRING)])
      .flatMap(([, call, quoted, raw]) => {
        const string = raw ?? (quoted ?? "").replace(/\\[nt]/g, "\n").replace(/\\(.)/g, "$1");
        return (call === undefined ? SENTENCE.test(string) : !call.startsWith("default")) ? [string] : [];
      });
    // Some charts collect their messages from named templates. A line of YAML is not one of those.
    const lines = /\/_[^/]*$/.test(name)
      ? parts.filter((_, index) => index % 2 === 0).flatMap((part) => part.split("\n"))
      : [];
    return [...strings, ...lines.filter((line) => /^\s*(?:[A-Za-z"'][^\s:]* ){3}/.test(line))];
  });
  const fixed = new Set(
    messages
      .flatMap((one) => one.split(/%[-+#\d.]*[a-zA-Z]|\n/))
      .map((one) =>
        one
          .replace(/[("'[]$/, "")
          .replace(/^[)"'\]]/, "")
          .trim(),
      ),
  );
  return [...fixed]
    .filter((part) => /[A-Za-z]{2}/.test(part))
    .map((part) => `${/^\w/.test(part) ? "\\b" : ""}${RegExp.escape(part)}${/\w$/.test(part) ? "\\b" : ""}`)
    .map((source) => new RegExp(source, "g"));
}
